<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Sat Jan  9 21:31:29 2027" update-origin="pannier" update-client="crm" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5 (pacemaker-ts 0.9.0)"/>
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
      <primitive id="slow" class="ocf" provider="pacemaker" type="Dummy">
        <instance_attributes id="slow-instance_attributes">
          <nvpair name="op_sleep" value="20" id="slow-instance_attributes-op_sleep"/>
        </instance_attributes>
        <operations>
          <op name="start" timeout="90" interval="0" id="slow-start-0"/>
          <op name="monitor" interval="0" timeout="90" id="slow-monitor-0"/>
          <op name="stop" timeout="90" interval="0" id="slow-stop-0"/>
          <op name="monitor" interval="10s" id="slow-monitor-10s-advised-interval-10s"/>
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
    <acls>
      <acl_role id="haclient-limit">
        <acl_permission kind="read" xpath="/cib" id="haclient-limit-0"/>
      </acl_role>
    </acls>
    <alerts>
      <alert id="mail" path="/bin/false">
        <recipient id="mail-recipient-1" value="anna"/>
      </alert>
    </alerts>
  </configuration>
  <status/>
</cib>
<?pacemaker-ts format="2" cluster="95d2c26dc3936980" voters="pannier" changed="1799530254947.43" confirmed="1799530254947.43" term="1799530254947" writes="45" digest="91dfab8e96314a22e0993ad26e3bdbaf"?>
