using System.Text;
using ClusterLog.Broker.Services.Registry;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Lists and closes this broker's client connections.</summary>
internal sealed class ConnectionService(ClientServices services)
{
    /// <summary>AMQP's reply text has 255 bytes, and this leaves room for what precedes the reason.</summary>
    private const int ReasonBytesMax = 200;

    private const int ClientTextLengthMax = 128;
    private const int PageBytesMax = 1 << 20;

    /// <summary>What the numbers and the framing of a listed connection or use take at most.</summary>
    private const int OverheadBytes = 64;

    /// <summary>Lists the connections after a number, up to about <see cref="PageBytesMax"/>.</summary>
    /// <returns>Hidden counts the matches up to Next that the caller may not see. Next is 0 at the end.</returns>
    public (List<ListedConnection> Connections, int Hidden, long Next) List(
        ServiceRequest request, ConnectionQuery query, long after)
    {
        var (maySee, names) = (Authorize(request, query), request.Access.Names);
        List<ListedConnection> listed = [];
        var (hidden, bytes) = (0, 0L);
        foreach (var one in services.Connections.All.Where(one => one.Number > after).OrderBy(static one => one.Number))
        {
            if (one.Tracked.Owner is not { Identity: { } client } owner || !query.Matches(one.Protocol))
            {
                continue;
            }

            // The user of a hidden connection must not be found by trying filters.
            var isVisible = maySee(client.User);
            if (query.User.Length > 0 && !(isVisible && query.User == client.User))
            {
                continue;
            }

            var uses = owner.OpenUses.Concat(one.Tracked.Uses.All).Where(query.Matches).Distinct().ToList();
            if (query.NamesResource && uses.Count == 0)
            {
                continue;
            }

            if (!isVisible)
            {
                hidden += query.NamesResource ? 1 : 0;
                continue;
            }

            listed.Add(Describe(one, client, uses, names));
            if ((bytes += SizeOf(listed[^1])) >= PageBytesMax)
            {
                return (listed, hidden, one.Number);
            }
        }

        return (listed, hidden, 0);
    }

    public void Close(ServiceRequest request, string id, string reason)
    {
        services.RequireCaughtUp();
        var connection = services.Connections.Find(id);
        var owner = connection?.Tracked.Owner;
        var client = owner?.Identity;

        // A tenant's administrator may disconnect the users that it may delete.
        if (client is null || ScopeOf(request).Refuse(new(SecurityAction.DeleteUser, client.Value.User)) is not null)
        {
            request.Access.Cluster(AclOperation.Alter);
        }

        if (Encoding.UTF8.GetByteCount(reason) is > ReasonBytesMax and var bytes)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"The reason may have at most {ReasonBytesMax} bytes; found {bytes}.");
        }

        if (client is null)
        {
            request.AuditChange($"connection:{id}", reason);
            throw new BrokerException(
                ErrorCode.UnknownConnection, $"Connection '{PrintableText.Shorten(id)}' is not open.");
        }

        var because = reason.Length == 0 ? "" : $": {PrintableText.Escape(reason)}";
        request.AuditChange(
            $"connection:{id}", $"{connection!.Protocol}, User:{client.Value.User} at {connection.Address}{because}");
        owner!.Close($"closed by an administrator{because}");
    }

    /// <summary>Returns whose connections the caller may see.</summary>
    private Predicate<string> Authorize(ServiceRequest request, ConnectionQuery query)
    {
        services.RequireCaughtUp();
        var (access, scope) = (request.Access, ScopeOf(request));
        if (query.Topic.Length > 0)
        {
            access.Topic(query.Topic, AclOperation.Describe);
            RequireExisting(services.Metadata.Snapshot.Topics.ContainsKey(query.Topic), ErrorCode.UnknownTopic,
                "Topic", query.Topic);
        }

        if (query.Subscription.Length > 0)
        {
            access.Subscription(query.Subscription, AclOperation.Describe);
            RequireExisting(services.Metadata.Snapshot.Subscriptions.ContainsKey(query.Subscription),
                ErrorCode.UnknownSubscription, "Subscription", query.Subscription);
        }

        if (!query.NamesResource && scope.IsEmpty)
        {
            access.Cluster(AclOperation.Describe);
        }

        // Clients without a login share one name, and are not each other's.
        var name = request.Caller.Principal.Name;
        var self = query.NamesResource && name != SecurityNames.Anonymous ? name : null;
        return access.CanSee(AclResourceType.Cluster, SecurityNames.Any)
            ? static _ => true
            : user => user == self || scope.HasAccount(user);
    }

    private static void RequireExisting(bool exists, ErrorCode code, string kind, string name)
    {
        if (!exists)
        {
            throw new BrokerException(code, $"{kind} '{PrintableText.Shorten(name)}' does not exist.");
        }
    }

    private TenantScope ScopeOf(ServiceRequest request) =>
        new(services.Metadata.Snapshot.Security, request.Caller.Principal.Name);

    private ListedConnection Describe(
        RegisteredConnection connection, ClientIdentity client, List<ResourceUse> uses, NameFilter names)
    {
        var (bytes, rates) = (connection.Tracked.Bytes, connection.MeasureRates());
        return new(
            connection.Id,
            connection.Protocol,
            client.User,
            services.Metadata.Snapshot.Security.Tenants.OfAccount(client.User)?.Name ?? "",
            PrintableText.Shorten(client.ClientName, ClientTextLengthMax),
            PrintableText.Shorten(client.Software, ClientTextLengthMax),
            connection.Address,
            connection.IsEncrypted,
            (long)connection.Age.TotalMilliseconds,
            bytes.In,
            bytes.Out,
            rates.In,
            rates.Out,
            [.. uses.Take(RecentUses.CountMax).Select(use => Hide(use, names)).Distinct()],
            connection.Tracked.Uses.IsTruncated || uses.Count > RecentUses.CountMax);
    }

    private static ResourceUse Hide(ResourceUse use, NameFilter names)
    {
        return new(
            use.Role,
            Show(use.Topic, names.ShowsTopic(use.Topic)),
            Show(use.Subscription, names.ShowsQueue(use.Subscription)),
            Show(use.Group, names.Shows(AclResourceType.Group, use.Group)));

        static string Show(string name, bool isShown) => isShown || name.Length == 0 ? name : NameFilter.Hidden;
    }

    private static long SizeOf(ListedConnection one) =>
        OverheadBytes + one.Id.Length + one.Address.Length + one.Tenant.Length
        + Encoding.UTF8.GetMaxByteCount(one.User.Length + one.ClientName.Length + one.Software.Length)
        + one.Uses.Sum(static use => OverheadBytes + use.Topic.Length + use.Subscription.Length + use.Group.Length);
}
