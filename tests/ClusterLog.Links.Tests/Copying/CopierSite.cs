using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Links.Tests.Copying;

[assembly: AssemblyFixture(typeof(CopierSite))]

namespace ClusterLog.Links.Tests.Copying;

/// <summary>A site without a link engine, so that tests run the copiers themselves.</summary>
public sealed class CopierSite : Site
{
    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
        base.Configure(broker, client);
        broker.CreateLinkEngine = null;
    }
}
