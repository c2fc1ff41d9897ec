using System.Text.Json.Nodes;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Management;

/// <summary>Lists, sets and deletes policies or operator policies. The broker authorizes each change.</summary>
internal sealed class PolicyResource(bool isOperator)
{
    public ManagementRoute[] Routes(string path) =>
    [
        new("GET", path, List),
        new("GET", path + "/{vhost}", List),
        new("GET", path + "/{vhost}/{name}", call => ManagementReply.Json(Definition(Get(call)))),
        new("PUT", path + "/{vhost}/{name}", PutAsync),
        new("DELETE", path + "/{vhost}/{name}", DeleteAsync),
    ];

    /// <summary>The policies of the route's virtual hosts, where the caller may describe all queues.</summary>
    public static IEnumerable<Policy> FindAll(ManagementCall call, bool isOperator) =>
        from entry in call.Broker.Catalog.List(Policy.KindOf(isOperator))
        let policy = Policy.Of(entry)
        where policy is not null && call.Covers(policy.VirtualHost)
        where call.Broker.Allows(call.Lease.Caller, entry.Key.Type, entry.Key.Resource, AclOperation.Describe)
        select policy;

    public static FieldTable ReadDefinition(JsonBody body) =>
        body.Table("definition") is { Count: > 0 } table ? table : throw JsonBody.Missing("definition");

    public static Policy Read(QueueName name, bool isOperator, JsonBody body, FieldTable definition) => new Policy(
        name.VirtualHost,
        name.Name,
        isOperator,
        body.RequiredText("pattern"),
        body.Text("apply-to") ?? Policy.All,
        body.Integer("priority") ?? 0,
        definition.EncodeCanonical()).Admit();

    /// <summary>The policy as in lists and in <c>definitions.json</c>.</summary>
    public static JsonObject Definition(Policy policy) => new()
    {
        ["vhost"] = policy.VirtualHost,
        ["name"] = policy.Name,
        ["pattern"] = policy.Pattern,
        ["apply-to"] = policy.ApplyTo,
        ["definition"] = FieldJson.ToJson(policy.Table),
        ["priority"] = policy.Priority,
    };

    /// <summary>Adds the policies in effect to the description of a queue.</summary>
    public static void AddTo(JsonObject json, VirtualHost host, QueueDefinition queue)
    {
        var scope = PolicyEntries.ScopeOfHost(host.Name);
        var definition = PolicySet.Of(host.Broker.Catalog, scope)?.AppliedTo(queue).Merge() ?? [];
        if (definition.Count > 0 && !host.Names.Shows(AclResourceType.Subscription, scope))
        {
            // They can name resources that the caller may not see.
            definition.Remove(PolicyKeys.AlternateExchange);
            definition.Remove(PolicyKeys.DeadLetterExchange);
            definition.Remove(PolicyKeys.DeadLetterRoutingKey);
        }

        json["policy"] = queue.Policy?.Name;
        json["operator_policy"] = queue.OperatorPolicy?.Name;
        json["effective_policy_definition"] = FieldJson.ToJson(definition);
    }

    /// <summary>Changes an entry that needs the rights of a policy, and waits until this broker has it.</summary>
    public static async Task CommitAsync(ManagementCall call, CatalogChange change)
    {
        try
        {
            var version = await call.Admin.Catalog.ChangeAsync([change], call.Aborted);
            await call.Host.UntilAsync(() => call.Broker.Version >= version, call.Aborted);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            throw PolicyRights.Denial(change.Entry.Key, error);
        }
    }

    private static async Task ChangeAsync(ManagementCall call, CatalogChange change)
    {
        await CommitAsync(call, change);
        await call.Host.WaitForPoliciesAsync(target: null, call.Aborted);
    }

    private ManagementReply List(ManagementCall call) =>
        ManagementReply.List(FindAll(call, isOperator).Select(Definition));

    private Policy Get(ManagementCall call)
    {
        var key = Policy.KeyOf(call.Host.Name, call["name"], isOperator);
        call.Host.Authorize("AmqpPolicy", key.Resource, AclOperation.Describe, key.Type);
        return Policy.Of(call.Broker.Catalog.Find(key)) ?? throw ManagementException.NotFound();
    }

    private async Task<ManagementReply> PutAsync(ManagementCall call)
    {
        var policy = Read(new(call["name"], call.Host.Name), isOperator, call.Body, ReadDefinition(call.Body));
        policy.RequireSupport(call.Broker);
        var isNew = call.Broker.Catalog.Find(policy.Key) is null;
        await ChangeAsync(call, CatalogChange.Put(policy.ToEntry()));
        call.Host.Ignored.OfPolicy(policy.Name, policy.Table.Keys.Where(PolicyKeys.Hints.Contains));
        return isNew ? ManagementReply.Created : ManagementReply.NoContent;
    }

    private async Task<ManagementReply> DeleteAsync(ManagementCall call)
    {
        await ChangeAsync(call, CatalogChange.Delete(Get(call).Key));
        return ManagementReply.NoContent;
    }
}
