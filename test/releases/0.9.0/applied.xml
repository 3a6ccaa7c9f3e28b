<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="stonith-enabled" value="false" id="cib-bootstrap-options-stonith-enabled"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <group id="shop">
        <primitive id="shop-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="shop-ip-instance_attributes">
            <nvpair name="ip" value="192.0.2.9" id="shop-ip-instance_attributes-ip"/>
          </instance_attributes>
          <meta_attributes id="shop-ip-meta_attributes">
            <nvpair name="verify-stop" value="true" id="shop-ip-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="shop-ip-meta_attributes-self-heal"/>
            <nvpair name="reset-connections" value="true" id="shop-ip-meta_attributes-reset-connections"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="shop-ip-monitor-10s"/>
          </operations>
        </primitive>
        <primitive id="shop-unit" class="systemd" type="shop">
          <meta_attributes id="shop-unit-meta_attributes">
            <nvpair name="verify-stop" value="true" id="shop-unit-meta_attributes-verify-stop"/>
            <nvpair name="check-url" value="http://localhost:8080/?token=swordfish" id="shop-unit-meta_attributes-check-url"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="shop-unit-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="shop-unit-stop-0"/>
            <op name="monitor" interval="10s" timeout="30s" id="shop-unit-monitor-10s"/>
          </operations>
        </primitive>
      </group>
      <clone id="shop-carrier">
        <primitive id="shop-carrier-watch" class="ocf" provider="pacemaker" type="carrier">
          <instance_attributes id="shop-carrier-watch-instance_attributes">
            <nvpair name="ip" value="192.0.2.9" id="shop-carrier-watch-instance_attributes-ip"/>
            <nvpair name="name" value="shop-carrier" id="shop-carrier-watch-instance_attributes-name"/>
          </instance_attributes>
          <meta_attributes id="shop-carrier-watch-meta_attributes">
            <nvpair name="self-heal" value="true" id="shop-carrier-watch-meta_attributes-self-heal"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="shop-carrier-watch-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="shop-carrier-watch-stop-0"/>
            <op name="monitor" interval="5s" timeout="20s" id="shop-carrier-watch-monitor-5s"/>
          </operations>
        </primitive>
      </clone>
      <group id="wiki">
        <primitive id="wiki-files" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="wiki-files-instance_attributes">
            <nvpair name="device" value="/dev/disk/by-id/wiki" id="wiki-files-instance_attributes-device"/>
            <nvpair name="directory" value="/srv/wiki" id="wiki-files-instance_attributes-directory"/>
            <nvpair name="fstype" value="xfs" id="wiki-files-instance_attributes-fstype"/>
          </instance_attributes>
          <meta_attributes id="wiki-files-meta_attributes">
            <nvpair name="verify-stop" value="true" id="wiki-files-meta_attributes-verify-stop"/>
            <nvpair name="verify-writes" value="true" id="wiki-files-meta_attributes-verify-writes"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="60s" interval="0" id="wiki-files-start-0"/>
            <op name="stop" timeout="60s" interval="0" id="wiki-files-stop-0"/>
            <op name="monitor" interval="20s" timeout="40s" id="wiki-files-monitor-20s"/>
          </operations>
        </primitive>
        <primitive id="wiki-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="wiki-ip-instance_attributes">
            <nvpair name="ip" value="192.0.2.10" id="wiki-ip-instance_attributes-ip"/>
          </instance_attributes>
          <meta_attributes id="wiki-ip-meta_attributes">
            <nvpair name="verify-stop" value="true" id="wiki-ip-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="wiki-ip-meta_attributes-self-heal"/>
            <nvpair name="reset-connections" value="true" id="wiki-ip-meta_attributes-reset-connections"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="wiki-ip-monitor-10s"/>
          </operations>
        </primitive>
        <primitive id="wiki-unit" class="systemd" type="wiki">
          <meta_attributes id="wiki-unit-meta_attributes">
            <nvpair name="verify-stop" value="true" id="wiki-unit-meta_attributes-verify-stop"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="wiki-unit-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="wiki-unit-stop-0"/>
            <op name="monitor" interval="10s" timeout="30s" id="wiki-unit-monitor-10s"/>
          </operations>
        </primitive>
      </group>
      <clone id="wiki-carrier">
        <primitive id="wiki-carrier-watch" class="ocf" provider="pacemaker" type="carrier">
          <instance_attributes id="wiki-carrier-watch-instance_attributes">
            <nvpair name="ip" value="192.0.2.10" id="wiki-carrier-watch-instance_attributes-ip"/>
            <nvpair name="name" value="wiki-carrier" id="wiki-carrier-watch-instance_attributes-name"/>
          </instance_attributes>
          <meta_attributes id="wiki-carrier-watch-meta_attributes">
            <nvpair name="self-heal" value="true" id="wiki-carrier-watch-meta_attributes-self-heal"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="wiki-carrier-watch-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="wiki-carrier-watch-stop-0"/>
            <op name="monitor" interval="5s" timeout="20s" id="wiki-carrier-watch-monitor-5s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="front">
        <primitive id="front-unit" class="systemd" type="proxy">
          <meta_attributes id="front-unit-meta_attributes">
            <nvpair name="verify-stop" value="true" id="front-unit-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="front-unit-meta_attributes-self-heal"/>
            <nvpair name="early-monitor" value="true" id="front-unit-meta_attributes-early-monitor"/>
            <nvpair name="check-url" value="http://127.0.0.1:8404/alive" id="front-unit-meta_attributes-check-url"/>
            <nvpair name="check-timeout" value="1s" id="front-unit-meta_attributes-check-timeout"/>
            <nvpair name="check-attribute" value="front-serves" id="front-unit-meta_attributes-check-attribute"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="front-unit-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="front-unit-stop-0"/>
            <op name="monitor" interval="500ms" timeout="30s" id="front-unit-monitor-500ms"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="front-ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="front-ip-instance_attributes">
          <nvpair name="ip" value="192.0.2.11" id="front-ip-instance_attributes-ip"/>
          <nvpair name="arp_count_refresh" value="1" id="front-ip-instance_attributes-arp_count_refresh"/>
        </instance_attributes>
        <meta_attributes id="front-ip-meta_attributes">
          <nvpair name="verify-stop" value="true" id="front-ip-meta_attributes-verify-stop"/>
          <nvpair name="self-heal" value="true" id="front-ip-meta_attributes-self-heal"/>
          <nvpair name="reset-connections" value="true" id="front-ip-meta_attributes-reset-connections"/>
          <nvpair name="resource-stickiness" value="1" id="front-ip-meta_attributes-resource-stickiness"/>
        </meta_attributes>
        <operations>
          <op name="start" timeout="20s" interval="0" id="front-ip-start-0"/>
          <op name="stop" timeout="20s" interval="0" id="front-ip-stop-0"/>
          <op name="monitor" interval="5s" timeout="20s" id="front-ip-monitor-5s"/>
        </operations>
      </primitive>
      <clone id="front-carrier">
        <primitive id="front-carrier-watch" class="ocf" provider="pacemaker" type="carrier">
          <instance_attributes id="front-carrier-watch-instance_attributes">
            <nvpair name="ip" value="192.0.2.11" id="front-carrier-watch-instance_attributes-ip"/>
            <nvpair name="name" value="front-carrier" id="front-carrier-watch-instance_attributes-name"/>
          </instance_attributes>
          <meta_attributes id="front-carrier-watch-meta_attributes">
            <nvpair name="self-heal" value="true" id="front-carrier-watch-meta_attributes-self-heal"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="front-carrier-watch-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="front-carrier-watch-stop-0"/>
            <op name="monitor" interval="5s" timeout="20s" id="front-carrier-watch-monitor-5s"/>
          </operations>
        </primitive>
      </clone>
      <group id="balancer">
        <primitive id="balancer-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="balancer-ip-instance_attributes">
            <nvpair name="ip" value="192.0.2.12" id="balancer-ip-instance_attributes-ip"/>
          </instance_attributes>
          <meta_attributes id="balancer-ip-meta_attributes">
            <nvpair name="verify-stop" value="true" id="balancer-ip-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="balancer-ip-meta_attributes-self-heal"/>
            <nvpair name="reset-connections" value="true" id="balancer-ip-meta_attributes-reset-connections"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="balancer-ip-monitor-10s"/>
          </operations>
        </primitive>
        <primitive id="balancer-server" class="systemd" type="haproxy">
          <meta_attributes id="balancer-server-meta_attributes">
            <nvpair name="verify-stop" value="true" id="balancer-server-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="balancer-server-meta_attributes-self-heal"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="100s" interval="0" id="balancer-server-start-0"/>
            <op name="stop" timeout="100s" interval="0" id="balancer-server-stop-0"/>
            <op name="monitor" interval="10s" timeout="20s" id="balancer-server-monitor-10s"/>
          </operations>
        </primitive>
      </group>
      <group id="blog">
        <primitive id="blog-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="blog-ip-instance_attributes">
            <nvpair name="ip" value="192.0.2.13" id="blog-ip-instance_attributes-ip"/>
          </instance_attributes>
          <meta_attributes id="blog-ip-meta_attributes">
            <nvpair name="verify-stop" value="true" id="blog-ip-meta_attributes-verify-stop"/>
            <nvpair name="self-heal" value="true" id="blog-ip-meta_attributes-self-heal"/>
            <nvpair name="reset-connections" value="true" id="blog-ip-meta_attributes-reset-connections"/>
          </meta_attributes>
          <operations>
            <op name="monitor" interval="10s" timeout="20s" id="blog-ip-monitor-10s"/>
          </operations>
        </primitive>
        <primitive id="blog-unit" class="systemd" type="blog">
          <utilization id="blog-unit-utilization">
            <nvpair name="memory" value="4" id="blog-unit-utilization-memory"/>
          </utilization>
          <operations>
            <op name="monitor" interval="10s" timeout="30s" id="blog-unit-monitor-10s"/>
          </operations>
        </primitive>
      </group>
      <clone id="blog-carrier">
        <primitive id="blog-carrier-watch" class="ocf" provider="pacemaker" type="carrier">
          <instance_attributes id="blog-carrier-watch-instance_attributes">
            <nvpair name="ip" value="192.0.2.13" id="blog-carrier-watch-instance_attributes-ip"/>
            <nvpair name="name" value="blog-carrier" id="blog-carrier-watch-instance_attributes-name"/>
          </instance_attributes>
          <meta_attributes id="blog-carrier-watch-meta_attributes">
            <nvpair name="self-heal" value="true" id="blog-carrier-watch-meta_attributes-self-heal"/>
          </meta_attributes>
          <operations>
            <op name="start" timeout="20s" interval="0" id="blog-carrier-watch-start-0"/>
            <op name="stop" timeout="20s" interval="0" id="blog-carrier-watch-stop-0"/>
            <op name="monitor" interval="5s" timeout="20s" id="blog-carrier-watch-monitor-5s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="shop-carrier-preferred" rsc="shop">
        <rule score="10000" boolean-op="or" id="shop-carrier-preferred-rule">
          <expression operation="not_defined" attribute="shop-carrier" id="shop-carrier-preferred-rule-expression"/>
          <expression operation="ne" attribute="shop-carrier" value="0" id="shop-carrier-preferred-rule-expression-0"/>
        </rule>
      </rsc_location>
      <rsc_location id="wiki-carrier-preferred" rsc="wiki">
        <rule score="10000" boolean-op="or" id="wiki-carrier-preferred-rule">
          <expression operation="not_defined" attribute="wiki-carrier" id="wiki-carrier-preferred-rule-expression"/>
          <expression operation="ne" attribute="wiki-carrier" value="0" id="wiki-carrier-preferred-rule-expression-0"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="front-ip-with-unit" score="INFINITY" rsc="front-ip" with-rsc="front"/>
      <rsc_order id="front-ip-after-unit" kind="Optional" first="front" then="front-ip"/>
      <rsc_location id="front-serves-preferred" rsc="front-ip">
        <rule score="1000" id="front-serves-preferred-rule">
          <expression operation="eq" attribute="front-serves" value="1" id="front-serves-preferred-rule-expression"/>
        </rule>
      </rsc_location>
      <rsc_location id="front-carrier-preferred" rsc="front-ip">
        <rule score="10000" boolean-op="or" id="front-carrier-preferred-rule">
          <expression operation="not_defined" attribute="front-carrier" id="front-carrier-preferred-rule-expression"/>
          <expression operation="ne" attribute="front-carrier" value="0" id="front-carrier-preferred-rule-expression-0"/>
        </rule>
      </rsc_location>
      <rsc_location id="blog-carrier-preferred" rsc="blog">
        <rule score="10000" boolean-op="or" id="blog-carrier-preferred-rule">
          <expression operation="not_defined" attribute="blog-carrier" id="blog-carrier-preferred-rule-expression"/>
          <expression operation="ne" attribute="blog-carrier" value="0" id="blog-carrier-preferred-rule-expression-0"/>
        </rule>
      </rsc_location>
    </constraints>
    <op_defaults>
      <!--set by crm apply, format 1: [["balancer",["member balancer-ip","member balancer-server"]],["balancer-ip",["meta/reset-connections","meta/self-heal","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","params/ip"]],["balancer-server",["meta/self-heal","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout"]],["blog",["member blog-ip","member blog-unit"]],["blog-carrier",[]],["blog-carrier-preferred",[]],["blog-carrier-watch",["meta/self-heal","op/monitor 5s","op/monitor 5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/ip","params/name"]],["blog-ip",["meta/reset-connections","meta/self-heal","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","params/ip"]],["blog-unit",["op/monitor 10s","op/monitor 10s/.timeout","utilization/memory"]],["front",[]],["front-carrier",[]],["front-carrier-preferred",[]],["front-carrier-watch",["meta/self-heal","op/monitor 5s","op/monitor 5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/ip","params/name"]],["front-ip",["meta/reset-connections","meta/resource-stickiness","meta/self-heal","meta/verify-stop","op/monitor 5s","op/monitor 5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/arp_count_refresh","params/ip"]],["front-ip-after-unit",[]],["front-ip-with-unit",[]],["front-serves-preferred",[]],["front-unit",["meta/check-attribute","meta/check-timeout","meta/check-url","meta/early-monitor","meta/self-heal","meta/verify-stop","op/monitor 0.5s","op/monitor 0.5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout"]],["shop",["member shop-ip","member shop-unit"]],["shop-carrier",[]],["shop-carrier-preferred",[]],["shop-carrier-watch",["meta/self-heal","op/monitor 5s","op/monitor 5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/ip","params/name"]],["shop-ip",["meta/reset-connections","meta/self-heal","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","params/ip"]],["shop-unit",["meta/check-url","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout"]],["wiki",["member wiki-files","member wiki-ip","member wiki-unit"]],["wiki-carrier",[]],["wiki-carrier-preferred",[]],["wiki-carrier-watch",["meta/self-heal","op/monitor 5s","op/monitor 5s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/ip","params/name"]],["wiki-files",["meta/verify-stop","meta/verify-writes","op/monitor 20s","op/monitor 20s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout","params/device","params/directory","params/fstype"]],["wiki-ip",["meta/reset-connections","meta/self-heal","meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","params/ip"]],["wiki-unit",["meta/verify-stop","op/monitor 10s","op/monitor 10s/.timeout","op/start 0s","op/start 0s/.timeout","op/stop 0s","op/stop 0s/.timeout"]]]-->
      <!--recipes of crm apply, format 1: [["application check-url=\"http://localhost:8080/?token=******\" id=shop ip=192.0.2.9 unit=shop","primitive shop-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 meta verify-stop=true self-heal=true reset-connections=true \\\n  op monitor interval=10s timeout=20s\nprimitive shop-unit systemd:shop meta verify-stop=true check-url=\"******{check-url}\" \\\n  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s\ngroup shop shop-ip shop-unit\nprimitive shop-carrier-watch ocf:pacemaker:carrier params ip=192.0.2.9 name=shop-carrier meta self-heal=true \\\n  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s\nclone shop-carrier shop-carrier-watch\nlocation shop-carrier-preferred shop rule 10000: not_defined shop-carrier or shop-carrier ne 0\n"],["application check-url=\"http://localhost:8081/\" id=blog ip=192.0.2.13 unit=blog","primitive blog-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.13 meta verify-stop=true self-heal=true reset-connections=true \\\n  op monitor interval=10s timeout=20s\nprimitive blog-unit systemd:blog meta verify-stop=true check-url=http://localhost:8081/ \\\n  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s\ngroup blog blog-ip blog-unit\nprimitive blog-carrier-watch ocf:pacemaker:carrier params ip=192.0.2.13 name=blog-carrier meta self-heal=true \\\n  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s\nclone blog-carrier blog-carrier-watch\nlocation blog-carrier-preferred blog rule 10000: not_defined blog-carrier or blog-carrier ne 0\n"],["application device=\"/dev/disk/by-id/wiki\" directory=\"/srv/wiki\" fstype=xfs id=wiki ip=192.0.2.10 unit=wiki","primitive wiki-files ocf:heartbeat:Filesystem \\\n  params device=/dev/disk/by-id/wiki directory=/srv/wiki fstype=xfs meta verify-stop=true verify-writes=true \\\n  op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s\nprimitive wiki-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.10 meta verify-stop=true self-heal=true reset-connections=true \\\n  op monitor interval=10s timeout=20s\nprimitive wiki-unit systemd:wiki meta verify-stop=true \\\n  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s\ngroup wiki wiki-files wiki-ip wiki-unit\nprimitive wiki-carrier-watch ocf:pacemaker:carrier params ip=192.0.2.10 name=wiki-carrier meta self-heal=true \\\n  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s\nclone wiki-carrier wiki-carrier-watch\nlocation wiki-carrier-preferred wiki rule 10000: not_defined wiki-carrier or wiki-carrier ne 0\n"],["haproxy id=balancer ip=192.0.2.12","primitive balancer-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.12 meta verify-stop=true self-heal=true reset-connections=true \\\n  op monitor interval=10s timeout=20s\nprimitive balancer-server systemd:haproxy meta verify-stop=true self-heal=true \\\n  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=20s\ngroup balancer balancer-ip balancer-server\n"],["stateless check-url=\"http://127.0.0.1:8404/alive\" id=front ip=192.0.2.11 unit=proxy","primitive front-unit systemd:proxy meta verify-stop=true self-heal=true early-monitor=true \\\n  check-url=http://127.0.0.1:8404/alive check-timeout=1s check-attribute=front-serves \\\n  op start timeout=100s op stop timeout=100s op monitor interval=500ms timeout=30s\nclone front front-unit\nprimitive front-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.11 arp_count_refresh=1 \\\n  meta verify-stop=true self-heal=true reset-connections=true resource-stickiness=1 \\\n  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s\ncolocation front-ip-with-unit inf: front-ip front\norder front-ip-after-unit Optional: front front-ip\nlocation front-serves-preferred front-ip rule 1000: front-serves eq 1\nprimitive front-carrier-watch ocf:pacemaker:carrier params ip=192.0.2.11 name=front-carrier meta self-heal=true \\\n  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s\nclone front-carrier front-carrier-watch\nlocation front-carrier-preferred front-ip rule 10000: not_defined front-carrier or front-carrier ne 0\n"]]-->
    </op_defaults>
  </configuration>
  <status/>
</cib>
