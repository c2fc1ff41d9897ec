using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

#pragma warning disable xUnit1051 // Each call ends at the client's request timeout.

namespace ClusterLog.Gateways.Tests.Access;

public sealed class SubjectAccessTests(SecureCluster secure)
{
    private Admin Admin => secure.Admin;

    [Fact]
    public async Task TopicRights_CoverItsSubjectsAndTheirReferences_UnlessDenied()
    {
        await Admin.Schemas.RegisterAsync("sa.common", Fixed("Common"));
        var hidden = await Admin.Schemas.RegisterAsync("sa.hidden", Fixed("Hidden"));
        var order = new SchemaDefinition(SchemaFormat.Avro, """["null","Common"]""")
        {
            References = [new("Common", "sa.common", 1)],
        };
        await using var writer = await ConnectAsync("sa-writer", AclOperation.Write, "sa.orders");
        await using var reader = await ConnectAsync("sa-reader", AclOperation.Read, "sa.orders");

        await DeniedAsync(writer.Admin.Schemas.RegisterAsync("sa.orders-value", order));
        await GrantAsync(new("User:sa-writer", AclResourceType.Subject, "sa.common", AclOperation.Read));
        var id = (await writer.Admin.Schemas.RegisterAsync("sa.orders-value", order)).Id;
        Assert.Equal("sa.orders-value", (await reader.Admin.Schemas.GetByIdAsync(id)).Subject);
        Assert.Equal(1, (await reader.Admin.Schemas.GetVersionAsync("sa.common", 1)).Version);
        Assert.Equal(["sa.orders-value"], await reader.Admin.Schemas.ListSubjectsAsync());

        await DeniedAsync(reader.Admin.Schemas.RegisterAsync("sa.orders-key", Fixed("Key")));
        await DeniedAsync(writer.Admin.Schemas.DeleteSubjectAsync("sa.orders-value"));
        await DeniedAsync(writer.Admin.Schemas.DeleteConfigAsync("sa.orders-value"));
        Assert.DoesNotContain("sa.hidden", await DeniedAsync(reader.Admin.Schemas.GetByIdAsync(hidden.Id)));
        await GrantAsync(
            new("User:sa-writer", AclResourceType.Subject, "sa.orders-key", AclOperation.Write) { IsDeny = true });
        await DeniedAsync(writer.Admin.Schemas.RegisterAsync("sa.orders-key", Fixed("Key")));
    }

    [Fact]
    public async Task Tenant_OwnsItsSubjects_WithinItsLimit()
    {
        await using var boss = await ConnectAsync("sa-boss", AclOperation.Read, "sa.unused");
        await using var outsider = await ConnectAsync("sa-outsider", AclOperation.Write, "satenant");
        await Admin.Tenants.CreateAsync(
            "satenant", new() { Administrators = ["User:sa-boss"], Definitions = 1 }, "satenant-");
        await secure.Cluster.SyncAsync();
        var schemas = boss.Admin.Schemas;

        await schemas.RegisterAsync("satenant-a", Fixed("A"));
        var full = await Assert.ThrowsAsync<ClusterLogException>(() => schemas.RegisterAsync("satenant-b", Fixed("B")));
        Assert.Equal(ErrorCode.TenantLimitExceeded, full.Code);
        await DeniedAsync(schemas.UpdateConfigAsync("satenant-a", new() { Alias = "sa.hidden" }));
        await DeniedAsync(outsider.Admin.Schemas.RegisterAsync("satenant-value", Fixed("C")));
        await schemas.DeleteSubjectAsync("satenant-a");
        await schemas.DeleteSubjectAsync("satenant-a", permanent: true);
        await schemas.RegisterAsync("satenant-b", Fixed("B"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Audit_RecordsChanges_ButNoRepeatedRegistration()
    {
        await using var cluster = await GatewayCluster.StartAsync(1, isSecure: true);
        var (schemas, metadata) = (cluster.Client.Admin.Schemas, cluster.Brokers[0].Metadata);
        await schemas.RegisterAsync("audited", Fixed("Audited"));
        await schemas.RegisterAsync("audited", Fixed("Audited"));
        await schemas.DeleteSubjectAsync("audited");

        List<string> events = [];
        await GatewayCluster.UntilAsync(async () =>
        {
            var options = new ConsumeOptions { Topic = "__audit", From = StartPosition.Earliest, UntilEnd = true };
            events = !metadata.Snapshot.Topics.ContainsKey("__audit") ? [] : await cluster.Client.ConsumeAsync(options)
                .Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span))
                .Where(static text => text.Contains("subject:audited", StringComparison.Ordinal))
                .ToListAsync();
            return events.Exists(static text => text.Contains("soft-delete the subject", StringComparison.Ordinal));
        });
        Assert.Equal(2, events.Count);
        Assert.Contains("register schema 1 as version 1", events[0]);
    }

    private static SchemaDefinition Fixed(string name) =>
        new(SchemaFormat.Avro, $$"""{"type":"fixed","name":"{{name}}","size":1}""");

    private static async Task<string> DeniedAsync(Task call)
    {
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => call);
        Assert.Equal(ErrorCode.AccessDenied, error.Code);
        return error.Message;
    }

    private async Task<ClusterLogClient> ConnectAsync(string user, AclOperation operation, string topic)
    {
        var credentials = await secure.CreateUserAsync(user);
        await GrantAsync(new($"User:{user}", AclResourceType.Topic, topic, operation));
        return secure.Cluster.Connect(credentials);
    }

    private async Task GrantAsync(AclEntry acl)
    {
        await Admin.Security.AddAclsAsync([acl]);
        await secure.Cluster.SyncAsync();
    }
}
