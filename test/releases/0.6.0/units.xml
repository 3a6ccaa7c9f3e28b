<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="14" num_updates="172" admin_epoch="0" have-quorum="1" dc-uuid="2" cib-last-written="Sun Jan  3 12:46:50 2027" update-origin="node1" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.6.0)"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="hacluster"/>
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
      <primitive id="power" class="stonith" type="fence_lab">
        <instance_attributes id="power-instance_attributes">
          <nvpair name="pcmk_host_list" value="node1,node2" id="power-instance_attributes-pcmk_host_list"/>
          <nvpair name="pcmk_delay_base" value="node1:5s" id="power-instance_attributes-pcmk_delay_base"/>
        </instance_attributes>
      </primitive>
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
      <primitive id="wiki" class="systemd" type="wiki">
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="wiki-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="shop" class="systemd" type="shop">
        <meta_attributes id="shop-meta_attributes">
          <nvpair name="self-heal" value="true" id="shop-meta_attributes-self-heal"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="shop-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="web" class="systemd" type="nginx">
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="web-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="portal" class="systemd" type="portal">
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="portal-monitor-10s"/>
        </operations>
      </primitive>
      <primitive id="mail" class="systemd" type="mail">
        <meta_attributes id="mail-meta_attributes">
          <nvpair name="accept-service-check" value="only node1 sends mail" id="mail-meta_attributes-accept-service-check"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="100s" id="mail-monitor-10s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="postgresql-address-with-primary" score="INFINITY" rsc="postgresql-address" with-rsc="postgresql" with-rsc-role="Promoted"/>
      <rsc_order id="postgresql-address-after-promotion" kind="Mandatory" first="postgresql" first-action="promote" then="postgresql-address" then-action="start"/>
      <rsc_location id="home" score="100" node="node1">
        <resource_set id="home-0">
          <resource_ref id="portal"/>
          <resource_ref id="mail"/>
        </resource_set>
      </rsc_location>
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
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="7016ecfe-1c21-4072-85a4-4639da9e1796/735ca0a5">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="3:7:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;3:7:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798980383" exec-time="0" queue-time="0" op-digest="571053cfea7df2cea59665da91d0bda8"/>
          </lrm_resource>
          <lrm_resource id="postgresql-server" type="PostgreSQL" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="postgresql-server_last_0" operation_key="postgresql-server_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:8:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;9:8:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1798980384" exec-time="3718" queue-time="0" op-digest="b6f4299982e53949f1a00b7096db81a9" op-force-restart="  user bindir pgdata  " op-restart-digest="b6f4299982e53949f1a00b7096db81a9" op-secure-params="  user  " op-secure-digest="b6f4299982e53949f1a00b7096db81a9"/>
            <lrm_rsc_op id="postgresql-server_monitor_3000" operation_key="postgresql-server_monitor_3000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:11:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;7:11:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="6" rc-code="0" op-status="0" interval="3000" last-rc-change="1798980390" exec-time="756" queue-time="0" op-digest="9045280fa13b8994fbfe4b13b597884c" op-secure-params="  user  " op-secure-digest="9045280fa13b8994fbfe4b13b597884c"/>
          </lrm_resource>
          <lrm_resource id="postgresql-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="postgresql-address_last_0" operation_key="postgresql-address_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:7:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;5:7:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798980383" exec-time="596" queue-time="0" op-digest="28c9bdd8a873fc74b3d17bf84a09d146"/>
          </lrm_resource>
          <lrm_resource id="wiki" type="wiki" class="systemd">
            <lrm_rsc_op id="wiki_last_0" operation_key="wiki_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:53:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;6:53:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="wiki.service has failed (exit-code)" on_node="node1" call-id="40" rc-code="7" op-status="0" interval="0" last-rc-change="1798980453" exec-time="434" queue-time="0" unit-trait="endless" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="wiki_last_failure_0" operation_key="wiki_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;40:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="wiki.service has failed (exit-code)" on_node="node1" call-id="33" rc-code="1" op-status="0" interval="0" last-rc-change="1798980431" exec-time="985" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shop" type="shop" class="systemd">
            <lrm_rsc_op id="shop_last_0" operation_key="shop_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:53:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;7:53:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="shop.service has failed (exit-code)" on_node="node1" call-id="41" rc-code="7" op-status="0" interval="0" last-rc-change="1798980453" exec-time="434" queue-time="0" unit-trait="endless" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop_last_failure_0" operation_key="shop_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="42:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;42:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="shop.service has failed (exit-code)" on_node="node1" call-id="34" rc-code="1" op-status="0" interval="0" last-rc-change="1798980431" exec-time="979" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" type="nginx" class="systemd">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:59:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;6:59:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="nginx.service has failed (exit-code)" on_node="node1" call-id="42" rc-code="7" op-status="0" interval="0" last-rc-change="1798980455" exec-time="199" queue-time="0" unit-trait="plain" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_last_failure_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:45:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;40:45:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="nginx.service has failed (exit-code)" on_node="node1" call-id="38" rc-code="1" op-status="0" interval="0" last-rc-change="1798980433" exec-time="945" queue-time="0" error-line="2027/01/03 12:47:14 [emerg] 897#897: unexpected end of file, expecting &quot;;&quot; or &quot;}&quot; in /etc/nginx/nginx.conf:85" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="portal" type="portal" class="systemd">
            <lrm_rsc_op id="portal_last_0" operation_key="portal_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="54:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;54:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1798980412" exec-time="584" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="portal_monitor_10000" operation_key="portal_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="55:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;55:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="18" rc-code="0" op-status="0" interval="10000" last-rc-change="1798980413" exec-time="40" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
          <lrm_resource id="mail" type="mail" class="systemd">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="56:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;56:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1798980413" exec-time="208" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="mail_monitor_10000" operation_key="mail_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="57:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;57:17:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node1" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1798980413" exec-time="2" queue-time="0" op-digest="2d296eeac3e5f7d1cfdb1557b8eb3457"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-postgresql-server-state" name="postgresql-server-state" value="synchronous standby"/>
          <nvpair id="status-1-master-postgresql-server" name="master-postgresql-server" value="100"/>
          <nvpair id="status-1-fail-count-shop.start_0" name="fail-count-shop#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-shop.start_0" name="last-failure-shop#start_0" value="1798980432"/>
          <nvpair id="status-1-fail-count-wiki.start_0" name="fail-count-wiki#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-wiki.start_0" name="last-failure-wiki#start_0" value="1798980432"/>
          <nvpair id="status-1-fail-count-web.start_0" name="fail-count-web#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-web.start_0" name="last-failure-web#start_0" value="1798980434"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_state_transition" join="member" expected="member" incarnation="8937c3cd-dd6d-4d68-a032-16e5148ab6d5/d1d6958c">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power" type="fence_lab" class="stonith">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="4:1:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;4:1:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1798980370" exec-time="22" queue-time="0" op-digest="571053cfea7df2cea59665da91d0bda8"/>
          </lrm_resource>
          <lrm_resource id="postgresql-server" type="PostgreSQL" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="postgresql-server_last_0" operation_key="postgresql-server_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:1:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;9:1:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1798980376" exec-time="1632" queue-time="0" op-digest="b6f4299982e53949f1a00b7096db81a9" op-force-restart="  user bindir pgdata  " op-restart-digest="b6f4299982e53949f1a00b7096db81a9" op-secure-params="  user  " op-secure-digest="b6f4299982e53949f1a00b7096db81a9"/>
            <lrm_rsc_op id="postgresql-server_monitor_2000" operation_key="postgresql-server_monitor_2000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:5:8:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:8;7:5:8:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="19" rc-code="8" op-status="0" interval="2000" last-rc-change="1798980379" exec-time="1024" queue-time="0" op-digest="9045280fa13b8994fbfe4b13b597884c" op-secure-params="  user  " op-secure-digest="9045280fa13b8994fbfe4b13b597884c"/>
          </lrm_resource>
          <lrm_resource id="postgresql-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="postgresql-address_last_0" operation_key="postgresql-address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="32:5:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;32:5:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1798980378" exec-time="554" queue-time="0" op-digest="28c9bdd8a873fc74b3d17bf84a09d146"/>
            <lrm_rsc_op id="postgresql-address_monitor_10000" operation_key="postgresql-address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="33:5:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;33:5:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="20" rc-code="0" op-status="0" interval="10000" last-rc-change="1798980380" exec-time="305" queue-time="0" op-digest="cc7bf78e57c1fc4c2dd36f93b7e69caa"/>
          </lrm_resource>
          <lrm_resource id="wiki" type="wiki" class="systemd">
            <lrm_rsc_op id="wiki_last_0" operation_key="wiki_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;6:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="43" rc-code="0" op-status="0" interval="0" last-rc-change="1798980457" exec-time="1911" queue-time="0" unit-trait="endless" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="wiki_last_failure_0" operation_key="wiki_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="40:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;40:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="wiki.service has failed (exit-code)" on_node="node2" call-id="40" rc-code="1" op-status="0" interval="0" last-rc-change="1798980454" exec-time="1515" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shop" type="shop" class="systemd">
            <lrm_rsc_op id="shop_last_0" operation_key="shop_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;7:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="44" rc-code="0" op-status="0" interval="0" last-rc-change="1798980457" exec-time="2000" queue-time="0" unit-trait="endless" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="shop_last_failure_0" operation_key="shop_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="42:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;42:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="shop.service has failed (exit-code)" on_node="node2" call-id="41" rc-code="1" op-status="0" interval="0" last-rc-change="1798980454" exec-time="1641" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" type="nginx" class="systemd">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:64:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:0;6:64:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="46" rc-code="0" op-status="0" interval="0" last-rc-change="1798980459" exec-time="2176" queue-time="0" unit-trait="plain" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_last_failure_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="42:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:1;42:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="nginx.service has failed (exit-code)" on_node="node2" call-id="45" rc-code="1" op-status="0" interval="0" last-rc-change="1798980457" exec-time="2113" queue-time="0" error-line="2027/01/03 12:47:39 [emerg] 7276#7276: unexpected end of file, expecting &quot;;&quot; or &quot;}&quot; in /etc/nginx/nginx.conf:85" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="portal" type="portal" class="systemd">
            <lrm_rsc_op id="portal_last_0" operation_key="portal_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:17:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;12:17:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="27" rc-code="7" op-status="0" interval="0" last-rc-change="1798980411" exec-time="803" queue-time="0" unit-trait="plain" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="mail" type="mail" class="systemd">
            <lrm_rsc_op id="mail_last_0" operation_key="mail_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:17:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" transition-magic="0:7;13:17:7:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca" exit-reason="" on_node="node2" call-id="28" rc-code="7" op-status="0" interval="0" last-rc-change="1798980412" exec-time="518" queue-time="0" unit-trait="plain" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-postgresql-server-state" name="postgresql-server-state" value="primary"/>
          <nvpair id="status-2-master-postgresql-server" name="master-postgresql-server" value="1000"/>
          <nvpair id="status-2-postgresql-server-kept" name="postgresql-server-kept" value="/var/lib/postgresql/15/main.cluster/kept-00001-replaced"/>
          <nvpair id="status-2-fail-count-wiki.start_0" name="fail-count-wiki#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-wiki.start_0" name="last-failure-wiki#start_0" value="1798980456"/>
          <nvpair id="status-2-fail-count-shop.start_0" name="fail-count-shop#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-shop.start_0" name="last-failure-shop#start_0" value="1798980456"/>
          <nvpair id="status-2-fail-count-web.start_0" name="fail-count-web#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-web.start_0" name="last-failure-web#start_0" value="1798980459"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <service_states dc="node2" boots="bx96a7gbip" off="">
      <down id="down:1798980415383" since="1798980415383" services="wiki shop web"/>
      <probation id="probation:wiki:" resource="wiki" node="" service="wiki" since="1798980415383" at="1798980456271" run="node2:40:1798980454" unstable="false" until="0"/>
      <probation id="probation:shop:" resource="shop" node="" service="shop" since="1798980415383" at="1798980456610" run="node2:41:1798980454" unstable="false" until="0"/>
      <probation id="probation:web:" resource="web" node="" service="web" since="1798980415383" at="1798980459476" run="node2:45:1798980457" unstable="false" until="0"/>
    </service_states>
    <node_check id="node_check:node2" node="node2" format="1" result="{'time':1798980437953,'incarnation':'8937c3cd-dd6d-4d68-a032-16e5148ab6d5/d1d6958c','hasTimer':true,'keyId':'d41379f0','findings':[],'services':[{'id':'power','definition':'9dfb565d','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'postgresql-server','definition':'8c25ed40','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'postgresql-address','definition':'b05bffb0','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'portal','definition':'a6eccbdc','findings':[{'level':'warning','text':'portal cannot start there, because /usr/local/bin/portal is missing','obstacle':'/usr/local/bin/portal is missing'}],'facts':[{'kind':'file','name':'/etc/systemd/system/portal.service','value':'9e08e5aacd0f091c','changed':1798980404},{'kind':'file','name':'/usr/local/bin/portal','value':'missing'}]},{'id':'mail','definition':'00c0722b','findings':[{'level':'warning','text':'mail cannot start there, because /etc/mail.env is missing','obstacle':'/etc/mail.env is missing'}],'facts':[{'kind':'file','name':'/etc/systemd/system/mail.service','value':'e6ace047dd87b2b4','changed':1798980404},{'kind':'file','name':'/etc/mail.env','value':'missing','isOptional':true}]}]}"/>
    <self_heal deferred-at="0">
      <retry id="retry:wiki" resource="wiki" state="waiting" since="1798980420604" attempts="2" at="1798980459476" node="node2" spares="" due="1798980499476" refused=""/>
      <retry id="retry:shop" resource="shop" state="waiting" since="1798980420604" attempts="2" at="1798980459476" node="node2" spares="" due="1798980499476" refused=""/>
      <retry id="retry:web" resource="web" state="waiting" since="1798980422733" attempts="2" at="1798980461763" node="node2" spares="" due="1798980501763" refused=""/>
      <confined id="confined:wiki:node1" resource="wiki" node="node1" result="0:1;40:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
      <confined id="confined:shop:node1" resource="shop" node="node1" result="0:1;42:35:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
      <confined id="confined:web:node1" resource="web" node="node1" result="0:1;40:45:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
      <confined id="confined:wiki:node2" resource="wiki" node="node2" result="0:1;40:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
      <confined id="confined:shop:node2" resource="shop" node="node2" result="0:1;42:56:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
      <confined id="confined:web:node2" resource="web" node="node2" result="0:1;42:63:0:1771ea20-f6b9-a47e-4f28-ba6ccdf616ca"/>
    </self_heal>
    <node_check id="node_check:node1" node="node1" format="1" result="{'time':1798980437953,'incarnation':'7016ecfe-1c21-4072-85a4-4639da9e1796/735ca0a5','hasTimer':true,'keyId':'d41379f0','findings':[],'services':[{'id':'power','definition':'9dfb565d','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'postgresql-server','definition':'8c25ed40','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'postgresql-address','definition':'b05bffb0','findings':[],'facts':[{'kind':'test','name':'agent','value':'passed'}]},{'id':'wiki','definition':'9fe7cd09','findings':[{'level':'warning','text':'wiki cannot start there, because test is missing','obstacle':'test is missing'}],'facts':[{'kind':'file','name':'/etc/systemd/system/wiki.service','value':'f8e33dae7790a1ea','changed':1798980403}]},{'id':'shop','definition':'250166dc','findings':[{'level':'warning','text':'shop cannot start there, because test is missing','obstacle':'test is missing'}],'facts':[{'kind':'file','name':'/etc/systemd/system/shop.service','value':'874f92d5c02fb2db','changed':1798980403}]},{'id':'web','definition':'40fa1752','findings':[],'facts':[{'kind':'test','name':'nginx','value':'\'nginx -t\' fails at /etc/nginx/nginx.conf'},{'kind':'file','name':'/lib/systemd/system/nginx.service','value':'3c4d0cb3c3e1aad1','changed':1798964382},{'kind':'file','name':'/usr/sbin/nginx','value':'41279a2f5392fa5b','changed':1798964382}]},{'id':'portal','definition':'a6eccbdc','findings':[],'facts':[{'kind':'file','name':'/etc/systemd/system/portal.service','value':'9e08e5aacd0f091c','changed':1798980403},{'kind':'file','name':'/usr/local/bin/portal','value':'31bcd2e37c17bf94','changed':1798980405}]},{'id':'mail','definition':'00c0722b','findings':[],'facts':[{'kind':'file','name':'/etc/systemd/system/mail.service','value':'e6ace047dd87b2b4','changed':1798980403},{'kind':'file','name':'/etc/mail.env','value':'12521e116e0910e6','changed':1798980405}]}]}"/>
  </status>
</cib>
