<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="4" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Tue Jan  5 21:17:50 2027" update-origin="pannier" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.8.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="local-bus"/>
        <nvpair name="stonith-enabled" value="true" id="cib-bootstrap-options-stonith-enabled"/>
        <nvpair name="stonith-timeout" value="20s" id="cib-bootstrap-options-stonith-timeout"/>
        <nvpair name="cluster-name" value="demo" id="cib-bootstrap-options-cluster-name"/>
        <nvpair name="precious" value="data" id="cib-bootstrap-options-precious"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="pannier"/>
    </nodes>
    <resources>
      <primitive id="fence-bus" class="stonith" type="fence_bus">
        <operations>
          <op name="start" timeout="20s" interval="0" id="fence-bus-start-0"/>
          <op name="monitor" interval="60s" timeout="20s" id="fence-bus-monitor-60s"/>
        </operations>
      </primitive>
      <group id="grp-Ip-Fs-Web">
        <meta_attributes id="grp-Ip-Fs-Web-meta_attributes">
          <nvpair name="self-heal" value="true" id="grp-Ip-Fs-Web-meta_attributes-self-heal"/>
        </meta_attributes>
        <primitive id="res-Web-IP" class="ocf" provider="demo" type="Address">
          <instance_attributes id="res-Web-IP-instance_attributes">
            <nvpair name="ip" value="127.133.168.206" id="res-Web-IP-instance_attributes-ip"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="res-Web-IP-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="res-Web-IP-stop-0"/>
            <op name="monitor" interval="1s" timeout="20s" id="res-Web-IP-monitor-1s"/>
          </operations>
        </primitive>
        <primitive id="res-Web-Fs" class="ocf" provider="demo" type="Filesystem">
          <instance_attributes id="res-Web-Fs-instance_attributes">
            <nvpair name="device" value="shared/web" id="res-Web-Fs-instance_attributes-device"/>
            <nvpair name="directory" value="run/www" id="res-Web-Fs-instance_attributes-directory"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="res-Web-Fs-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="res-Web-Fs-stop-0"/>
            <op name="monitor" interval="5s" timeout="20s" id="res-Web-Fs-monitor-5s"/>
          </operations>
        </primitive>
        <primitive id="res-Web" class="ocf" provider="demo" type="Web">
          <instance_attributes id="res-Web-instance_attributes">
            <nvpair name="root" value="run/www" id="res-Web-instance_attributes-root"/>
            <nvpair name="ip" value="127.133.168.206" id="res-Web-instance_attributes-ip"/>
            <nvpair name="port" value="8088" id="res-Web-instance_attributes-port"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="res-Web-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="res-Web-stop-0"/>
            <op name="monitor" interval="1s" timeout="20s" id="res-Web-monitor-1s"/>
          </operations>
        </primitive>
      </group>
      <master id="ms-Data-R0">
        <meta_attributes id="ms-Data-R0-meta_attributes">
          <nvpair name="clone-max" value="1" id="ms-Data-R0-meta_attributes-clone-max"/>
          <nvpair name="promoted-max" value="1" id="ms-Data-R0-meta_attributes-promoted-max"/>
          <nvpair name="notify" value="true" id="ms-Data-R0-meta_attributes-notify"/>
          <nvpair name="self-heal" value="true" id="ms-Data-R0-meta_attributes-self-heal"/>
        </meta_attributes>
        <primitive id="res-Data-R0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op name="start" timeout="20s" interval="0" id="res-Data-R0-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="res-Data-R0-stop-0"/>
            <op name="promote" timeout="20s" interval="0" id="res-Data-R0-promote-0"/>
            <op name="demote" timeout="20s" interval="0" id="res-Data-R0-demote-0"/>
            <op name="monitor" interval="5s" role="Promoted" timeout="20s" id="res-Data-R0-monitor-5s"/>
            <op name="monitor" interval="6s" role="Unpromoted" timeout="20s" id="res-Data-R0-monitor-6s"/>
          </operations>
        </primitive>
      </master>
      <clone id="clo-Ping">
        <primitive id="res-Ping" class="ocf" provider="pacemaker" type="ping">
          <instance_attributes id="res-Ping-instance_attributes">
            <nvpair name="host_list" value="127.0.0.1" id="res-Ping-instance_attributes-host_list"/>
            <nvpair name="name" value="pingd" id="res-Ping-instance_attributes-name"/>
            <nvpair name="dampen" value="1s" id="res-Ping-instance_attributes-dampen"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="60s" interval="0" id="res-Ping-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="res-Ping-stop-0"/>
            <op name="monitor" interval="10s" timeout="60s" id="res-Ping-monitor-10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="door" class="ocf" provider="pacemaker" type="gate">
        <instance_attributes id="door-instance_attributes">
          <nvpair name="close" value="true" id="door-instance_attributes-close"/>
          <nvpair name="open" value="false" id="door-instance_attributes-open"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="3s" id="door-monitor-3s"/>
        </operations>
      </primitive>
      <primitive id="slow" class="ocf" provider="pacemaker" type="Dummy">
        <instance_attributes id="slow-instance_attributes">
          <nvpair name="op_sleep" value="20" id="slow-instance_attributes-op_sleep"/>
        </instance_attributes>
        <operations>
          <op name="start" timeout="90" interval="0" id="slow-start-0"/>
          <op name="monitor" interval="0" timeout="90" id="slow-monitor-0"/>
          <op name="stop" timeout="90" interval="0" id="slow-stop-0"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="col-Web-with-Data" score="INFINITY" rsc="grp-Ip-Fs-Web" with-rsc="ms-Data-R0" with-rsc-role="Promoted"/>
      <rsc_order id="ord-Data-before-Web" kind="Mandatory" first="ms-Data-R0" first-action="promote" then="grp-Ip-Fs-Web" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="100" id="rsc-options-resource-stickiness"/>
        <nvpair name="migration-threshold" value="5" id="rsc-options-migration-threshold"/>
        <nvpair name="early-monitor" value="true" id="rsc-options-early-monitor"/>
        <nvpair name="self-heal" value="true" id="rsc-options-self-heal"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="mail" path="/bin/false">
        <recipient id="mail-recipient-1" value="anna"/>
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="1" uname="pannier" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="f6bc9ced-e7a1-4516-8e98-61a4e1987847/dc3b1514">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-res-Data-R0" name="master-res-Data-R0" value="10"/>
          <nvpair id="status-1-pingd" name="pingd" value="1"/>
          <nvpair id="status-1-door-open-failure" name="door-open-failure" value="exit status 1, with the output in /tmp/demo/pannier/run/gate-door.open-output"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;7:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1799183840" exec-time="877" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence-bus_monitor_60000" operation_key="fence-bus_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;8:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="10" rc-code="0" op-status="0" interval="60000" last-rc-change="1799183842" exec-time="626" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;4:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1799183843" exec-time="29" queue-time="0" op-digest="167edb7c311642d3c297cd6c902d554d"/>
            <lrm_rsc_op id="res-Web-IP_monitor_1000" operation_key="res-Web-IP_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;5:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="17" rc-code="0" op-status="0" interval="1000" last-rc-change="1799183844" exec-time="26" queue-time="0" op-digest="872560f774bc64e481e5ae113cb78814"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;6:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1799183844" exec-time="228" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
            <lrm_rsc_op id="res-Web-Fs_monitor_5000" operation_key="res-Web-Fs_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;7:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="19" rc-code="0" op-status="0" interval="5000" last-rc-change="1799183844" exec-time="63" queue-time="0" op-digest="2f11025a55ef4ced997974df3d9f7619"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;8:4:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1799183844" exec-time="881" queue-time="0" op-digest="4c8b146d0a944b6a086c2743c8c970db"/>
            <lrm_rsc_op id="res-Web_monitor_1000" operation_key="res-Web_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:5:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;13:5:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="21" rc-code="0" op-status="0" interval="1000" last-rc-change="1799183845" exec-time="134" queue-time="0" op-digest="d0e002f0b8e1b0001dcf1749c849f155"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:3:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;16:3:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1799183842" exec-time="709" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="res-Data-R0_monitor_5000" operation_key="res-Data-R0_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:4:8:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:8;18:4:8:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="15" rc-code="8" op-status="0" interval="5000" last-rc-change="1799183844" exec-time="1126" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="39:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;39:2:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1799183841" exec-time="3108" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:5:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;48:5:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="22" rc-code="0" op-status="0" interval="10000" last-rc-change="1799183848" exec-time="2594" queue-time="0" op-digest="adcc94df40e4afbf4bcde06ffc965d52"/>
          </lrm_resource>
          <lrm_resource id="door" type="gate" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="door_last_0" operation_key="door_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="54:10:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;54:10:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1799183858" exec-time="823" queue-time="0" op-digest="82dde47bea64fb25c8cab559671b59d3" op-force-restart="" op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="door_monitor_3000" operation_key="door_monitor_3000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="55:11:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="0:0;55:11:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="25" rc-code="0" op-status="0" interval="3000" last-rc-change="1799183859" exec-time="523" queue-time="0" op-digest="ae10e02bcfa6a401471087bb9a9c1261"/>
          </lrm_resource>
          <lrm_resource id="slow" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="slow_last_0" operation_key="slow_start_0" operation="start" crm-debug-origin="record_pending_op" crm_feature_set="3.16.1" transition-key="57:13:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" transition-magic="-1:193;57:13:0:ff1d4d9b-6aa3-759e-ee81-254e4bf1859e" exit-reason="" on_node="pannier" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1799183890" exec-time="0" queue-time="0" op-digest="1dcdc006c7875a75073c55ab07ebe16c" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="1dcdc006c7875a75073c55ab07ebe16c"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <service_states dc="pannier" boots="q7ytax7ib3" off="">
      <changing id="changing:1799183870400" since="1799183870400" services="slow"/>
    </service_states>
    <tickets>
      <ticket_state id="site" granted="true" last-granted="1799183853"/>
    </tickets>
    <alert_failure id="alert_failure:pannier:mail:0b43" outcome="exit status 1"/>
  </status>
</cib>
