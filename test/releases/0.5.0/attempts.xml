<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="75" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Thu Dec 31 14:09:53 2026" update-origin="hamper" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.5.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="local-bus"/>
        <nvpair name="stonith-enabled" value="true" id="cib-bootstrap-options-stonith-enabled"/>
        <nvpair name="stonith-timeout" value="100s" id="cib-bootstrap-options-stonith-timeout"/>
        <nvpair name="cluster-name" value="demo" id="cib-bootstrap-options-cluster-name"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="3" uname="hamper"/>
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
        <primitive id="res-Web-IP" class="ocf" provider="demo" type="Address">
          <instance_attributes id="res-Web-IP-instance_attributes">
            <nvpair name="ip" value="127.90.118.75" id="res-Web-IP-instance_attributes-ip"/>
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
            <nvpair name="ip" value="127.90.118.75" id="res-Web-instance_attributes-ip"/>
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
      <primitive id="route" class="ocf" provider="site" type="Broken">
        <instance_attributes id="route-instance_attributes">
          <nvpair name="stop" value="1" id="route-instance_attributes-stop"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="10s" id="route-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="shop" class="ocf" provider="site" type="Broken">
        <operations>
          <op name="monitor" interval="10s" id="shop-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="mail" class="ocf" provider="site" type="Broken">
        <operations>
          <op name="monitor" interval="10s" id="mail-monitor-10s"/>
        </operations>
        <meta_attributes id="mail-meta_attributes">
          <nvpair name="self-heal" value="true" id="mail-meta_attributes-self-heal"/>
        </meta_attributes>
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
        <nvpair name="failure-timeout" value="0" id="rsc-options-failure-timeout"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="3" uname="hamper" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="c69dc54d-fac1-4e62-8cca-d2f88e47b76a/6f145fdd">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-master-res-Data-R0" name="master-res-Data-R0" value="5"/>
          <nvpair id="status-3-pingd" name="pingd" value="1"/>
          <nvpair id="status-3-fail-count-shop.start_0" name="fail-count-shop#start_0" value="INFINITY"/>
          <nvpair id="status-3-last-failure-shop.start_0" name="last-failure-shop#start_0" value="1798726236"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;9:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798726180" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;10:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798726181" exec-time="140" queue-time="0" op-digest="6bfae5274c91cae41f91e6155f6f1f61"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;11:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798726181" exec-time="153" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;12:2:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1798726181" exec-time="148" queue-time="0" op-digest="26bc308192e0539afa02b44acfaa4742"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="23:5:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;23:5:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1798726182" exec-time="411" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="res-Data-R0_monitor_6000" operation_key="res-Data-R0_monitor_6000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:6:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;21:6:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="11" rc-code="0" op-status="0" interval="6000" last-rc-change="1798726183" exec-time="389" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:5:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;51:5:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1798726182" exec-time="2361" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="53:9:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;53:9:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1798726187" exec-time="2299" queue-time="0" op-digest="7eb2ad7ba6b1bde20057ac32ed2ea0d6"/>
          </lrm_resource>
          <lrm_resource id="route" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="route_last_0" operation_key="route_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:3:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;11:3:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1798726181" exec-time="24" queue-time="0" op-digest="8931e5b5504d10ec674952407ed453d9"/>
          </lrm_resource>
          <lrm_resource id="shop" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="shop_last_0" operation_key="shop_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:56:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;3:56:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="24" rc-code="0" op-status="0" interval="0" last-rc-change="1798726236" exec-time="15" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop_last_failure_0" operation_key="shop_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="62:49:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:1;62:49:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="22" rc-code="1" op-status="0" interval="0" last-rc-change="1798726233" exec-time="2041" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm-debug-origin="record_pending_op" crm_feature_set="3.16.1" transition-key="63:56:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="-1:193;63:56:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="hamper" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1798726236" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="pannier" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="52d202f6-a166-4dff-82c7-cac4e21f0e52/11775d1b">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:17:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;12:17:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1798726178" exec-time="301" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="fence-bus_monitor_60000" operation_key="fence-bus_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:17:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;13:17:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="23" rc-code="0" op-status="0" interval="60000" last-rc-change="1798726178" exec-time="255" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;4:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1798726169" exec-time="11" queue-time="0" op-digest="6bfae5274c91cae41f91e6155f6f1f61"/>
            <lrm_rsc_op id="res-Web-IP_monitor_1000" operation_key="res-Web-IP_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;5:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="15" rc-code="0" op-status="0" interval="1000" last-rc-change="1798726169" exec-time="23" queue-time="0" op-digest="4d3303f070a731a4c7f6ccfdf2602bfd"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;6:4:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1798726169" exec-time="38" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
            <lrm_rsc_op id="res-Web-Fs_monitor_5000" operation_key="res-Web-Fs_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;11:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="17" rc-code="0" op-status="0" interval="5000" last-rc-change="1798726169" exec-time="24" queue-time="0" op-digest="3ef0890220c664c2d17a3d3880bdfc69"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;12:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1798726169" exec-time="224" queue-time="0" op-digest="26bc308192e0539afa02b44acfaa4742"/>
            <lrm_rsc_op id="res-Web_monitor_1000" operation_key="res-Web_monitor_1000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;13:5:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="19" rc-code="0" op-status="0" interval="1000" last-rc-change="1798726169" exec-time="8" queue-time="0" op-digest="8c1fcdfe4d245a814f87f34491d3720f"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:3:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;16:3:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1798726168" exec-time="305" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="res-Data-R0_monitor_5000" operation_key="res-Data-R0_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:4:8:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:8;18:4:8:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="13" rc-code="8" op-status="0" interval="5000" last-rc-change="1798726169" exec-time="193" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="55:2:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;55:2:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1798726167" exec-time="2286" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="54:9:0:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:0;54:9:0:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="20" rc-code="0" op-status="0" interval="10000" last-rc-change="1798726172" exec-time="2271" queue-time="0" op-digest="7eb2ad7ba6b1bde20057ac32ed2ea0d6"/>
          </lrm_resource>
          <lrm_resource id="route" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="route_last_0" operation_key="route_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:15:7:31814584-19e1-ba72-a979-b32ff2aaffab" transition-magic="0:7;11:15:7:31814584-19e1-ba72-a979-b32ff2aaffab" exit-reason="" on_node="pannier" call-id="21" rc-code="7" op-status="0" interval="0" last-rc-change="1798726175" exec-time="26" queue-time="0" op-digest="8931e5b5504d10ec674952407ed453d9"/>
          </lrm_resource>
          <lrm_resource id="shop" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="shop_last_0" operation_key="shop_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:46:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;11:46:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="pannier" call-id="37" rc-code="7" op-status="0" interval="0" last-rc-change="1798726233" exec-time="10" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop_last_failure_0" operation_key="shop_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="63:19:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:1;63:19:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="pannier" call-id="31" rc-code="1" op-status="0" interval="0" last-rc-change="1798726197" exec-time="2023" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:52:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;11:52:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="pannier" call-id="38" rc-code="7" op-status="0" interval="0" last-rc-change="1798726235" exec-time="11" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_last_failure_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="66:20:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:1;66:20:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="pannier" call-id="32" rc-code="1" op-status="0" interval="0" last-rc-change="1798726198" exec-time="2026" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-res-Data-R0" name="master-res-Data-R0" value="10"/>
          <nvpair id="status-1-pingd" name="pingd" value="1"/>
          <nvpair id="status-1-fail-count-shop.start_0" name="fail-count-shop#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-shop.start_0" name="last-failure-shop#start_0" value="1798726199"/>
          <nvpair id="status-1-fail-count-mail.start_0" name="fail-count-mail#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-mail.start_0" name="last-failure-mail#start_0" value="1798726200"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="punnet" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="69fd19de-89e7-4b26-93bd-379ad6d7d8ac/96ac338d">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-pingd" name="pingd" value="1"/>
          <nvpair id="status-2-fail-count-shop.start_0" name="fail-count-shop#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-shop.start_0" name="last-failure-shop#start_0" value="1798726212"/>
          <nvpair id="status-2-fail-count-mail.start_0" name="fail-count-mail#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-mail.start_0" name="last-failure-mail#start_0" value="1798726214"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence-bus" type="fence_bus" class="stonith">
            <lrm_rsc_op id="fence-bus_last_0" operation_key="fence-bus_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;8:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="res-Web-IP" type="Address" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-IP_last_0" operation_key="res-Web-IP_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;9:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="78" queue-time="0" op-digest="6bfae5274c91cae41f91e6155f6f1f61"/>
          </lrm_resource>
          <lrm_resource id="res-Web-Fs" type="Filesystem" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web-Fs_last_0" operation_key="res-Web-Fs_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;10:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="86" queue-time="0" op-digest="97db25adf91a8b4e803e677c66cb7e9b"/>
          </lrm_resource>
          <lrm_resource id="res-Web" type="Web" class="ocf" provider="demo">
            <lrm_rsc_op id="res-Web_last_0" operation_key="res-Web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;11:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="85" queue-time="0" op-digest="26bc308192e0539afa02b44acfaa4742"/>
          </lrm_resource>
          <lrm_resource id="res-Data-R0" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Data-R0_last_0" operation_key="res-Data-R0_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;12:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="58" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="route" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="route_last_0" operation_key="route_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;14:7:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1798726184" exec-time="47" queue-time="0" op-digest="8931e5b5504d10ec674952407ed453d9"/>
          </lrm_resource>
          <lrm_resource id="res-Ping" type="ping" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="res-Ping_last_0" operation_key="res-Ping_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="56:9:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;56:9:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1798726184" exec-time="2419" queue-time="0" op-digest="d7c77af102fd722fdf60335f0a8c9442" op-force-restart="  use_fping failure_score options host_list multiplier name pidfile  " op-restart-digest="c008d1bd130c8caeac470bd479853cba"/>
            <lrm_rsc_op id="res-Ping_monitor_10000" operation_key="res-Ping_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="57:12:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:0;57:12:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1798726189" exec-time="2266" queue-time="0" op-digest="7eb2ad7ba6b1bde20057ac32ed2ea0d6"/>
          </lrm_resource>
          <lrm_resource id="shop" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="shop_last_0" operation_key="shop_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:46:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;12:46:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="22" rc-code="7" op-status="0" interval="0" last-rc-change="1798726233" exec-time="3" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop_last_failure_0" operation_key="shop_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="62:31:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:1;62:31:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="17" rc-code="1" op-status="0" interval="0" last-rc-change="1798726210" exec-time="2035" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" type="Broken" class="ocf" provider="site">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:52:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:7;12:52:7:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="23" rc-code="7" op-status="0" interval="0" last-rc-change="1798726235" exec-time="11" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_last_failure_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="63:39:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" transition-magic="0:1;63:39:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" exit-reason="" on_node="punnet" call-id="20" rc-code="1" op-status="0" interval="0" last-rc-change="1798726212" exec-time="2011" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <fenced_failures>
      <fenced_failure id="fenced:route:hamper:1798726178147" resource="route" node="hamper" operation="stop" result="3:16:0:31814584-19e1-ba72-a979-b32ff2aaffab" time="1798726178147" definition="970b9169d083022239c84b9f433b4538" counted="true" has-run-since="false" deferred="false"/>
      <fenced_failure id="fenced:route:punnet:1798726181410" resource="route" node="punnet" operation="stop" result="9:3:0:c7031a12-3776-c117-797e-3fdca3b6c3b1" time="1798726181410" definition="970b9169d083022239c84b9f433b4538" counted="true" has-run-since="false" deferred="false"/>
    </fenced_failures>
    <self_heal deferred-at="0">
      <retry id="retry:route" resource="route" state="held" since="1798726182327" attempts="0" at="1798726182327" due="1798726192327" node="hamper" copies="0" hold="braked" subject="" situation="" spares="" refused="" failed-at="1798726178000"/>
      <retry id="retry:shop" resource="shop" state="trying" since="1798726199382" attempts="2" at="1798726233401" due="1798726273659" node="hamper" copies="0" subject="" situation="" spares="" refused="" failed-at="1798726212000">
        <place id="place:shop:hamper" resource="shop" node="hamper" call="19"/>
        <place id="place:shop:pannier" resource="shop" node="pannier" call="35"/>
        <place id="place:shop:punnet" resource="shop" node="punnet" call="19"/>
      </retry>
      <retry id="retry:mail" resource="mail" state="trying" since="1798726200500" attempts="2" at="1798726235401" due="1798726276084" node="hamper" copies="0" subject="" situation="" spares="" refused="" failed-at="1798726214000">
        <place id="place:mail:hamper" resource="mail" node="hamper" call="20"/>
        <place id="place:mail:pannier" resource="mail" node="pannier" call="36"/>
        <place id="place:mail:punnet" resource="mail" node="punnet" call="21"/>
      </retry>
    </self_heal>
  </status>
</cib>
