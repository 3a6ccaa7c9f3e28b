<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="4" num_updates="44" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Mon Jan  4 15:26:04 2027" update-origin="pannier" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.7.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="local-bus"/>
        <nvpair name="stonith-enabled" value="true" id="cib-bootstrap-options-stonith-enabled"/>
        <nvpair name="stonith-timeout" value="100s" id="cib-bootstrap-options-stonith-timeout"/>
        <nvpair name="cluster-name" value="demo" id="cib-bootstrap-options-cluster-name"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="pannier"/>
      <node id="2" uname="punnet"/>
    </nodes>
    <resources>
      <primitive id="fence-bus" class="stonith" type="fence_bus">
        <operations>
          <op name="start" timeout="100s" interval="0" id="fence-bus-start-0"/>
          <op name="monitor" interval="60s" timeout="100s" id="fence-bus-monitor-60s"/>
        </operations>
      </primitive>
      <group id="grp-Ip-Fs-Web">
        <meta_attributes id="grp-Ip-Fs-Web-meta_attributes">
          <nvpair name="self-heal" value="true" id="grp-Ip-Fs-Web-meta_attributes-self-heal"/>
        </meta_attributes>
        <primitive id="res-Web-IP" class="ocf" provider="demo" type="Address">
          <instance_attributes id="res-Web-IP-instance_attributes">
            <nvpair name="ip" value="127.152.127.145" id="res-Web-IP-instance_attributes-ip"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="res-Web-IP-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="res-Web-IP-stop-0"/>
            <op name="monitor" interval="1s" timeout="100s" id="res-Web-IP-monitor-1s"/>
          </operations>
        </primitive>
        <primitive id="res-Web-Fs" class="ocf" provider="demo" type="Filesystem">
          <instance_attributes id="res-Web-Fs-instance_attributes">
            <nvpair name="device" value="shared/web" id="res-Web-Fs-instance_attributes-device"/>
            <nvpair name="directory" value="run/www" id="res-Web-Fs-instance_attributes-directory"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="res-Web-Fs-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="res-Web-Fs-stop-0"/>
            <op name="monitor" interval="5s" timeout="100s" id="res-Web-Fs-monitor-5s"/>
          </operations>
        </primitive>
        <primitive id="res-Web" class="ocf" provider="demo" type="Web">
          <instance_attributes id="res-Web-instance_attributes">
            <nvpair name="root" value="run/www" id="res-Web-instance_attributes-root"/>
            <nvpair name="ip" value="127.152.127.145" id="res-Web-instance_attributes-ip"/>
            <nvpair name="port" value="8088" id="res-Web-instance_attributes-port"/>
          </instance_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="res-Web-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="res-Web-stop-0"/>
            <op name="monitor" interval="1s" timeout="100s" id="res-Web-monitor-1s"/>
          </operations>
        </primitive>
      </group>
      <master id="ms-Data-R0">
        <meta_attributes id="ms-Data-R0-meta_attributes">
          <nvpair name="clone-max" value="2" id="ms-Data-R0-meta_attributes-clone-max"/>
          <nvpair name="promoted-max" value="1" id="ms-Data-R0-meta_attributes-promoted-max"/>
          <nvpair name="notify" value="true" id="ms-Data-R0-meta_attributes-notify"/>
          <nvpair name="self-heal" value="true" id="ms-Data-R0-meta_attributes-self-heal"/>
        </meta_attributes>
        <primitive id="res-Data-R0" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op name="start" timeout="100s" interval="0" id="res-Data-R0-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="res-Data-R0-stop-0"/>
            <op name="promote" timeout="100s" interval="0" id="res-Data-R0-promote-0"/>
            <op name="demote" timeout="100s" interval="0" id="res-Data-R0-demote-0"/>
            <op name="monitor" interval="5s" role="Promoted" timeout="100s" id="res-Data-R0-monitor-5s"/>
            <op name="monitor" interval="6s" role="Unpromoted" timeout="100s" id="res-Data-R0-monitor-6s"/>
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
            <op name="start" timeout="300s" interval="0" id="res-Ping-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="res-Ping-stop-0"/>
            <op name="monitor" interval="10s" timeout="300s" id="res-Ping-monitor-10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="wiki" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op name="monitor" interval="2s" id="wiki-monitor-2s"/>
        </operations>
        <meta_attributes id="wiki-meta_attributes">
          <nvpair name="check-url" value="http://127.0.0.1:9/" id="wiki-meta_attributes-check-url"/>
        </meta_attributes>
      </primitive>
      <group id="shop">
        <primitive id="shop-address" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="shop-address-instance_attributes">
            <nvpair name="ip" value="127.0.0.9" id="shop-address-instance_attributes-ip"/>
          </instance_attributes>
          <operations>
            <op name="monitor" interval="10s" id="shop-address-monitor-10s"/>
          </operations>
        </primitive>
        <primitive id="shop-server" class="ocf" provider="shop" type="Shop">
          <operations>
            <op name="monitor" interval="10s" id="shop-server-monitor-10s"/>
          </operations>
          <meta_attributes id="shop-server-meta_attributes">
            <nvpair name="self-heal" value="true" id="shop-server-meta_attributes-self-heal"/>
          </meta_attributes>
        </primitive>
      </group>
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
  </configuration>
  <status>
    <node_state id="2" uname="punnet" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="0ca610ad-3d0f-40bd-8087-105b57a11c0a/2f6467bd">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:2:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;7:2:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1799076324" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;4:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1799076331" exec-time="14" queue-time="0" op-digest="e67d17ba1ea15e218d1466d1906711d5"/>
            <lrm_rsc_op id="res-Web-IP_monitor_1000" operation_key="res-Web-IP_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;5:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="17" rc-code="0" op-status="0" interval="1000" last-rc-change="1799076332" exec-time="46" queue-time="0" op-digest="aa23e7aa0b85c417409d85229e238ebd"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;6:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="15" rc-code="0" op-status="0" interval="0" last-rc-change="1799076331" exec-time="53" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
            <lrm_rsc_op id="res-Web-Fs_monitor_5000" operation_key="res-Web-Fs_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;7:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="18" rc-code="0" op-status="0" interval="5000" last-rc-change="1799076332" exec-time="28" queue-time="0" op-digest="3ef0890220c664c2d17a3d3880bdfc69"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;8:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1799076331" exec-time="1206" queue-time="0" op-digest="28beec31b0eb4c167440e1eaa53b088b"/>
            <lrm_rsc_op id="res-Web_monitor_1000" operation_key="res-Web_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:9:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;9:9:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="19" rc-code="0" op-status="0" interval="1000" last-rc-change="1799076332" exec-time="24" queue-time="0" op-digest="ab3804d98d832778c1c09216b82cbd6c"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:4:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;16:4:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1799076328" exec-time="2797" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="res-Data-R0_monitor_5000" operation_key="res-Data-R0_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:9:8:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:8;18:9:8:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="20" rc-code="8" op-status="0" interval="5000" last-rc-change="1799076337" exec-time="4441" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="47:2:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;47:2:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1799076324" exec-time="5001" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="48:6:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;48:6:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1799076335" exec-time="5642" queue-time="0" op-digest="7eb2ad7ba6b1bde20057ac32ed2ea0d6"/>
          </lrm_resource>
          <lrm_resource id="wiki" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="wiki_last_0" operation_key="wiki_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:14:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;12:14:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1799076364" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shop-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="shop-address_last_0" operation_key="shop-address_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="63:23:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;63:23:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="29" rc-code="0" op-status="0" interval="0" last-rc-change="1799076388" exec-time="23" queue-time="0" op-digest="e5d1620fa3713cb6c33cb97eca124dfd"/>
          </lrm_resource>
          <lrm_resource id="shop-server" type="Shop" class="ocf" provider="shop">
            <lrm_rsc_op id="shop-server_last_0" operation_key="shop-server_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:20:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;13:20:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="28" rc-code="7" op-status="0" interval="0" last-rc-change="1799076388" exec-time="22" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop-server_last_failure_0" operation_key="shop-server_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="66:15:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:1;66:15:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="punnet" call-id="25" rc-code="1" op-status="0" interval="0" last-rc-change="1799076371" exec-time="6034" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-res-Data-R0" name="master-res-Data-R0" value="10"/>
          <nvpair id="status-2-pingd" name="pingd" value="1"/>
          <nvpair id="status-2-fail-count-shop-server.start_0" name="fail-count-shop-server#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-shop-server.start_0" name="last-failure-shop-server#start_0" value="1799076377"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="1" uname="pannier" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="7d665134-2098-4b84-ad2b-da321ddcdfb8/8e256067">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:2:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;13:2:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1799076324" exec-time="1176" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence-bus_monitor_60000" operation_key="fence-bus_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:2:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;14:2:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="10" rc-code="0" op-status="0" interval="60000" last-rc-change="1799076326" exec-time="1079" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="2:2:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;2:2:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1799076323" exec-time="165" queue-time="0" op-digest="e67d17ba1ea15e218d1466d1906711d5"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:2:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;3:2:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1799076323" exec-time="197" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:2:7:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:7;4:2:7:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1799076323" exec-time="201" queue-time="0" op-digest="28beec31b0eb4c167440e1eaa53b088b"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:2:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;21:2:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1799076324" exec-time="3051" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="res-Data-R0_monitor_6000" operation_key="res-Data-R0_monitor_6000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:10:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;21:10:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="15" rc-code="0" op-status="0" interval="6000" last-rc-change="1799076339" exec-time="3409" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="49:2:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;49:2:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1799076324" exec-time="4978" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:6:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;51:6:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="13" rc-code="0" op-status="0" interval="10000" last-rc-change="1799076335" exec-time="5385" queue-time="0" op-digest="7eb2ad7ba6b1bde20057ac32ed2ea0d6"/>
          </lrm_resource>
          <lrm_resource id="wiki" type="Dummy" class="ocf" provider="pacemaker" check="not-serving" check-reason="127.0.0.1:9 refuses the connection" check-since="1799076385">
            <lrm_rsc_op id="wiki_last_0" operation_key="wiki_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="65:14:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;65:14:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="17" rc-code="0" op-status="0" interval="0" last-rc-change="1799076364" exec-time="12" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="wiki_monitor_2000" operation_key="wiki_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="62:16:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;62:16:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="24" rc-code="0" op-status="0" interval="2000" last-rc-change="1799076377" exec-time="4" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="shop-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="shop-address_last_0" operation_key="shop-address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="64:23:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;64:23:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="27" rc-code="0" op-status="0" interval="0" last-rc-change="1799076388" exec-time="19" queue-time="0" op-digest="e5d1620fa3713cb6c33cb97eca124dfd"/>
            <lrm_rsc_op id="shop-address_monitor_10000" operation_key="shop-address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="65:24:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="0:0;65:24:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="29" rc-code="0" op-status="0" interval="10000" last-rc-change="1799076389" exec-time="9" queue-time="0" op-digest="a82b39b53b4438ab94ddc4e04cf6edb3"/>
          </lrm_resource>
          <lrm_resource id="shop-server" type="Shop" class="ocf" provider="shop">
            <lrm_rsc_op id="shop-server_last_0" operation_key="shop-server_start_0" operation="start" crm-debug-origin="record_pending_op" crm_feature_set="3.16.1" transition-key="66:23:0:559d2eff-8e59-a072-b626-2d685da92abf" transition-magic="-1:193;66:23:0:559d2eff-8e59-a072-b626-2d685da92abf" exit-reason="" on_node="pannier" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1799076388" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-res-Data-R0" name="master-res-Data-R0" value="5"/>
          <nvpair id="status-1-pingd" name="pingd" value="1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <service_states dc="pannier" boots="1cts49y2yu5" off="">
      <down id="down:1799076371034" since="1799076371034" services="shop"/>
      <probation id="probation:shop-server:" resource="shop-server" node="" service="shop" since="1799076371034" at="1799076377496" run="punnet:25:1799076371" unstable="false" until="0"/>
    </service_states>
    <self_heal deferred-at="0">
      <retry id="retry:shop" resource="shop" state="trying" since="1799076377785" attempts="1" at="1799076387789" node="pannier" spares="" due="1799076408197" failed-at="1799076377000" copies="1">
        <place id="place:shop-address:pannier" resource="shop-address" node="pannier" call="23"/>
        <place id="place:shop-server:pannier" resource="shop-server" node="pannier" call="22"/>
        <place id="place:shop-server:punnet" resource="shop-server" node="punnet" call="26"/>
        <place id="place:shop-address:punnet" resource="shop-address" node="punnet" call="-2" left="true"/>
      </retry>
    </self_heal>
  </status>
</cib>
