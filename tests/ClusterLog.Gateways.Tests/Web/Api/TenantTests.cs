using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class TenantTests(SecureCluster secure)
{
    [Fact]
    public async Task Tenant_ManagedByTheClusterAdmin_IsUsedAndSeenByItsAdministrator()
    {
        await secure.Cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Tenants, WebCluster.Cancellation);
        var (admin, lead) = (secure.Admin, await secure.CreateUserAsync("shoplead"));
        const string Shop = "{'name':'shop','administrators':['User:shoplead'],'limits':{'partitions':2}}";
        var created = await admin.OkAsync("POST tenants", Shop);
        Assert.Equal((201, "/api/v1/tenants/shop"), (created.Status, $"{created.Headers.Location}"));
        (await admin.SendAsync("POST tenants", Shop)).IsProblem(409, "TenantAlreadyExists");
        await admin.OkAsync("POST tenants", "{'name':'depot','prefix':'depot-'}");
        await admin.OkAsync("PATCH tenants/shop", "{'limits':{'storedBytes':10737418240}}");

        await lead.OkAsync("POST topics", "{'name':'shop.orders','partitions':2}");
        (await lead.SendAsync("POST topics", "{'name':'shop.more'}")).IsProblem(409, "TenantLimitExceeded");
        (await lead.OkAsync("GET tenants")).Has("items/name", "shop");
        (await lead.OkAsync("GET tenants/shop")).Has("prefix", "shop.").Has("administrators", "User:shoplead")
            .Has("limits/storedBytes", "10737418240").Has("limits/partitions", "2").Has("usage/partitions", "2");
        (await lead.SendAsync("GET tenants/depot")).IsProblem(404, "UnknownTenant");
        (await lead.SendAsync("PATCH tenants/shop", "{'limits':{'partitions':0}}")).IsProblem(403, "AccessDenied");

        await admin.OkAsync("DELETE tenants/shop");
        (await admin.SendAsync("DELETE tenants/shop")).IsProblem(404, "UnknownTenant");
        await admin.OkAsync("GET topics/shop.orders");
    }
}
