<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="14" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2" cib-last-written="Mon Jan  4 22:27:54 2027" update-origin="node2" update-client="PostgreSQL" update-user="root">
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
  <status/>
</cib>
<?pacemaker-ts format="2" cluster="293ab1d64e15ebfb" voters="node1 node2" changed="1799101661689.22" confirmed="1799101661689.22"?>
<?pacemaker-ts term="1799101661689" writes="23" digest="dae984138131275cc4a62b7eff4ed868"?>
