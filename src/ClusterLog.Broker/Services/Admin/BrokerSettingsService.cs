using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Reports;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Reports this broker's configured settings, and those that were set while it runs.</summary>
internal sealed class BrokerSettingsService(ClientServices services)
{
    public BrokerSetting[] Describe(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.DescribeConfigs);
        var (snapshot, id) = (services.Metadata.Snapshot, services.Options.BrokerId);
        var dynamic =
            from name in DynamicBrokerSettings.All.Keys
            let value = BrokerThrottles.Find(snapshot, id, name) ?? BrokerThrottles.Find(snapshot, null, name)
            where value is not null
            select new BrokerSetting(name, value, "", false, "Kafka AlterConfigs", "Set while the cluster runs.");
        return [.. services.Options.ListSettings?.Invoke() ?? [], .. dynamic];
    }
}
