<cib validate-with="pacemaker-3.9" epoch="16" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" crm_feature_set="3.16.1" cib-last-written="Mon Dec 28 12:07:59 2026" update-origin="node1" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="dc-deadtime" name="dc-deadtime" value="3s"/>
        <nvpair id="load-threshold" name="load-threshold" value="10000%"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.3.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="case"/>
      </cluster_property_set>
      <cluster_property_set id="cli-roll">
        <nvpair id="cli-roll-format" name="roll-format" value="1"/>
        <nvpair id="cli-roll-nodes" name="roll-nodes" value="['node2','node1']"/>
        <nvpair id="cli-roll-standbyNodes" name="roll-standbyNodes" value="[]"/>
        <nvpair id="cli-roll-census" name="roll-census" value="{'web':[1,0,0],'db':[2,1,2]}"/>
        <nvpair id="cli-roll-firstEvent" name="roll-firstEvent" value="1798459657204000"/>
        <nvpair id="cli-roll-position" name="roll-position" value="1"/>
        <nvpair id="cli-roll-step" name="roll-step" value="'command'"/>
        <nvpair id="cli-roll-trouble" name="roll-trouble" value="'the command has failed on node1 with exit status 1'"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="node1-instance_attributes">
          <nvpair id="node1-instance_attributes-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_lab">
        <instance_attributes id="power-instance_attributes">
          <nvpair name="pcmk_host_list" value="node1 node2" id="power-instance_attributes-pcmk_host_list"/>
        </instance_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op name="monitor" interval="10s" id="web-monitor-10s"/>
        </operations>
        <instance_attributes id="web-instance_attributes">
          <nvpair id="web-instance_attributes-passwd" name="passwd" value="lrm://"/>
        </instance_attributes>
      </primitive>
      <clone id="db">
        <meta_attributes id="db-meta_attributes">
          <nvpair name="promotable" value="true" id="db-meta_attributes-promotable"/>
        </meta_attributes>
        <primitive id="store" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op name="monitor" interval="5s" role="Promoted" id="store-monitor-5s"/>
            <op name="monitor" interval="6s" role="Unpromoted" id="store-monitor-6s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="web-home" rsc="web" score="50" node="node1"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="100" id="rsc-options-resource-stickiness"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="76f83a02-7e23-4650-9104-45ad49c015f6/4586d042" features="remote-nodes">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;4:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node1" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1798459678" exec-time="0" queue-time="0" op-digest="d33b88759c5a41c159da3e652394b854"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;6:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node1" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1798459678" exec-time="81" queue-time="0" op-digest="b978b3010a65053eeeb019d87774347e"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;9:24:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node1" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1798459678" exec-time="76" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="a2e6b1a6-faf1-421e-9e8c-d848fafa0cdb/1b3d0339" features="remote-nodes">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;2:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node2" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1798459678" exec-time="33" queue-time="0" op-digest="d33b88759c5a41c159da3e652394b854"/>
          </lrm_resource>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;3:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node2" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1798459678" exec-time="25" queue-time="0" op-digest="b978b3010a65053eeeb019d87774347e" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;4:25:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node2" call-id="13" rc-code="0" op-status="0" interval="10000" last-rc-change="1798459678" exec-time="17" queue-time="0" op-digest="2dbe0ee79f0b5edc108dcca90c74cf67" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="store" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="store_last_0" operation_key="store_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:21:0:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:0;11:21:0:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node2" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1798459676" exec-time="39" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="store_monitor_5000" operation_key="store_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:22:8:61c12a36-d510-100b-69e3-aa9e0740391d" transition-magic="0:8;13:22:8:61c12a36-d510-100b-69e3-aa9e0740391d" exit-reason="" on_node="node2" call-id="10" rc-code="8" op-status="0" interval="5000" last-rc-change="1798459677" exec-time="22" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-store" name="master-store" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
