<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="15" num_updates="11" admin_epoch="0" have-quorum="1" dc-uuid="2" cib-last-written="Mon Jan  4 22:27:57 2027" update-origin="node1" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.7.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="hacluster"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-load-threshold" name="load-threshold" value="10000%"/>
      </cluster_property_set>
      <cluster_property_set id="postgresql-server-record">
        <nvpair id="postgresql-server-record-postgresql-server_REPL_INFO" name="postgresql-server_REPL_INFO" value="system=7642011472967116994 generation=4 primary=node2 standby=node1"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_lab"/>
      <clone id="postgresql">
        <meta_attributes id="postgresql-meta_attributes">
          <nvpair name="promotable" value="true" id="postgresql-meta_attributes-promotable"/>
          <nvpair name="notify" value="true" id="postgresql-meta_attributes-notify"/>
          <nvpair name="self-heal" value="true" id="postgresql-meta_attributes-self-heal"/>
        </meta_attributes>
        <primitive id="postgresql-server" class="ocf" provider="pacemaker" type="PostgreSQL">
          <instance_attributes id="postgresql-server-instance_attributes">
            <nvpair name="pgdata" value="/var/lib/postgresql/15/main" id="postgresql-server-instance_attributes-pgdata"/>
            <nvpair name="bindir" value="/usr/lib/postgresql/15/bin" id="postgresql-server-instance_attributes-bindir"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="60s" interval="0" id="postgresql-server-start-0"/>
            <op name="stop" timeout="120s" interval="0" id="postgresql-server-stop-0"/>
            <op name="promote" timeout="600s" interval="0" id="postgresql-server-promote-0"/>
            <op name="demote" timeout="180s" interval="0" id="postgresql-server-demote-0"/>
            <op name="notify" timeout="60s" interval="0" id="postgresql-server-notify-0"/>
            <op name="monitor" interval="2s" timeout="60s" role="Promoted" id="postgresql-server-monitor-2s"/>
            <op name="monitor" interval="3s" timeout="60s" role="Unpromoted" id="postgresql-server-monitor-3s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="postgresql-address" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="postgresql-address-instance_attributes">
          <nvpair name="ip" value="10.77.0.100" id="postgresql-address-instance_attributes-ip"/>
        </instance_attributes>
        <meta_attributes id="postgresql-address-meta_attributes">
          <nvpair name="verify-stop" value="true" id="postgresql-address-meta_attributes-verify-stop"/>
          <nvpair name="self-heal" value="true" id="postgresql-address-meta_attributes-self-heal"/>
        </meta_attributes>
        <operations>
          <op name="start" timeout="20s" interval="0" id="postgresql-address-start-0"/>
          <op name="stop" timeout="20s" interval="0" id="postgresql-address-stop-0"/>
          <op name="monitor" interval="10s" timeout="20s" id="postgresql-address-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="portal" class="systemd" type="portal">
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="portal-monitor-10s"/>
        </operations>
        <meta_attributes id="portal-meta_attributes">
          <nvpair name="same-files" value="/etc/portal.conf" id="portal-meta_attributes-same-files"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="postgresql-address-with-primary" score="INFINITY" rsc="postgresql-address" with-rsc="postgresql" with-rsc-role="Promoted"/>
      <rsc_order id="postgresql-address-after-promotion" kind="Mandatory" first="postgresql" first-action="promote" then="postgresql-address" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>
        <nvpair id="rsc-options-early-monitor" name="early-monitor" value="true"/>
        <nvpair id="rsc-options-self-heal" name="self-heal" value="true"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="23039491-8ce7-4b57-88f0-cd6d58bbcc03/d00d3b56">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:6:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:7;3:6:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1799101661" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="postgresql-server" type="PostgreSQL" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="postgresql-server_last_0" operation_key="postgresql-server_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:7:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;9:7:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1799101661" exec-time="490" queue-time="0" op-digest="b6f4299982e53949f1a00b7096db81a9" op-force-restart="  user bindir pgdata  " op-restart-digest="b6f4299982e53949f1a00b7096db81a9" op-secure-params="  user  " op-secure-digest="b6f4299982e53949f1a00b7096db81a9"/>
            <lrm_rsc_op id="postgresql-server_monitor_3000" operation_key="postgresql-server_monitor_3000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:8:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;7:8:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="6" rc-code="0" op-status="0" interval="3000" last-rc-change="1799101662" exec-time="230" queue-time="0" op-digest="9045280fa13b8994fbfe4b13b597884c" op-secure-params="  user  " op-secure-digest="9045280fa13b8994fbfe4b13b597884c"/>
          </lrm_resource>
          <lrm_resource id="postgresql-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="postgresql-address_last_0" operation_key="postgresql-address_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:6:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:7;5:6:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1799101661" exec-time="143" queue-time="0" op-digest="28c9bdd8a873fc74b3d17bf84a09d146"/>
          </lrm_resource>
          <lrm_resource id="portal" type="portal" class="systemd">
            <lrm_rsc_op id="portal_last_0" operation_key="portal_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:18:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;40:18:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1799101677" exec-time="37" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="portal_monitor_10000" operation_key="portal_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="41:18:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;41:18:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node1" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1799101677" exec-time="3" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-postgresql-server-state" name="postgresql-server-state" value="synchronous standby"/>
          <nvpair id="status-1-master-postgresql-server" name="master-postgresql-server" value="100"/>
          <nvpair id="status-1-postgresql-server-kept" name="postgresql-server-kept" value="/var/lib/postgresql/15/main.cluster/kept-00001-wal"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="7c9e6e5a-f122-47be-83c3-e8e5d1c25fb2/7300bb98">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:2:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;4:2:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1799101656" exec-time="5" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="postgresql-server" type="PostgreSQL" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="postgresql-server_last_0" operation_key="postgresql-server_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:3:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;5:3:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1799101656" exec-time="335" queue-time="0" op-digest="b6f4299982e53949f1a00b7096db81a9" op-force-restart="  user bindir pgdata  " op-restart-digest="b6f4299982e53949f1a00b7096db81a9" op-secure-params="  user  " op-secure-digest="b6f4299982e53949f1a00b7096db81a9"/>
            <lrm_rsc_op id="postgresql-server_monitor_2000" operation_key="postgresql-server_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:4:8:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:8;7:4:8:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="19" rc-code="8" op-status="0" interval="2000" last-rc-change="1799101657" exec-time="379" queue-time="0" op-digest="9045280fa13b8994fbfe4b13b597884c" op-secure-params="  user  " op-secure-digest="9045280fa13b8994fbfe4b13b597884c"/>
          </lrm_resource>
          <lrm_resource id="postgresql-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="postgresql-address_last_0" operation_key="postgresql-address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:4:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;32:4:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1799101657" exec-time="220" queue-time="0" op-digest="28c9bdd8a873fc74b3d17bf84a09d146"/>
            <lrm_rsc_op id="postgresql-address_monitor_10000" operation_key="postgresql-address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:4:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:0;33:4:0:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1799101657" exec-time="113" queue-time="0" op-digest="cc7bf78e57c1fc4c2dd36f93b7e69caa"/>
          </lrm_resource>
          <lrm_resource id="portal" type="portal" class="systemd">
            <lrm_rsc_op id="portal_last_0" operation_key="portal_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:18:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" transition-magic="0:7;5:18:7:2e3244e4-b76c-1a1d-57a3-794f35bc9b06" exit-reason="" on_node="node2" call-id="25" rc-code="7" op-status="0" interval="0" last-rc-change="1799101677" exec-time="75" queue-time="0" unit-trait="plain" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-postgresql-server-state" name="postgresql-server-state" value="primary"/>
          <nvpair id="status-2-master-postgresql-server" name="master-postgresql-server" value="1000"/>
          <nvpair id="status-2-postgresql-server-kept" name="postgresql-server-kept" value="/var/lib/postgresql/15/main.cluster/kept-00001-replaced"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <service_states dc="node2" boots="xrdydn12rl" off=""/>
    <node_check id="node_check:node1" node="node1" format="1" result="{'time':1799101679365,'incarnation':'23039491-8ce7-4b57-88f0-cd6d58bbcc03/d00d3b56','hasTimer':true,'keyId':'','contentKeyId':'99b9880e','findings':[],'services':[{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}],'id':'power','definition':'24fb77d5'},{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'},{'kind':'file','name':'/usr/lib/postgresql/15/bin','value':'','access':'755 root:root','isFolder':true}],'id':'postgresql-server','definition':'8c25ed40'},{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}],'id':'postgresql-address','definition':'b05bffb0'},{'findings':[],'facts':[{'kind':'file','need':'declared','name':'/etc/portal.conf','value':'','access':'644 root:root','changed':1799101676,'content':'097bb90511c345f7'},{'kind':'file','name':'/bin/sleep','value':'','access':'755 root:root','changed':1663687647,'content':'d9c09010404efb1b'},{'kind':'file','name':'/etc/systemd/system/portal.service','value':'','access':'644 root:root','changed':1799101676,'content':'e8c5ab4d1661f931'}],'id':'portal','definition':'a6eccbdc'}]}"/>
    <node_check id="node_check:node2" node="node2" format="1" result="{'time':1799101679911,'incarnation':'7c9e6e5a-f122-47be-83c3-e8e5d1c25fb2/7300bb98','hasTimer':true,'keyId':'','contentKeyId':'99b9880e','findings':[],'services':[{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}],'id':'power','definition':'24fb77d5'},{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'},{'kind':'file','name':'/usr/lib/postgresql/15/bin','value':'','access':'755 root:root','isFolder':true}],'id':'postgresql-server','definition':'8c25ed40'},{'findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}],'id':'postgresql-address','definition':'b05bffb0'},{'findings':[],'facts':[{'kind':'file','need':'declared','name':'/etc/portal.conf','value':'','access':'644 root:root','changed':1799101676,'content':'e0e0558ec3282e24'},{'kind':'file','name':'/bin/sleep','value':'','access':'755 root:root','changed':1663687647,'content':'d9c09010404efb1b'},{'kind':'file','name':'/etc/systemd/system/portal.service','value':'','access':'644 root:root','changed':1799101676,'content':'e8c5ab4d1661f931'}],'id':'portal','definition':'a6eccbdc'}]}"/>
  </status>
</cib>
