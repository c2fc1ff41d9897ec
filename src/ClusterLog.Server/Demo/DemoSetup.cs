using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Server.Demo;

/// <summary>Creates whatever is missing of the demo's topics, schema, subscriptions, idle group and user.</summary>
internal static class DemoSetup
{
    public const string Orders = "demo.orders";
    public const string Shipments = "demo.shipments";
    public const string Payments = "demo.payments";
    public const string Emails = "demo.emails";
    public const string Analytics = "demo.analytics";

    private const string Archive = "demo.archive";
    private const string Viewer = "demo-viewer";

    private static readonly Dictionary<string, string> Retention = new()
    {
        [TopicSetting.RetentionTime] = "1h",
        [TopicSetting.RetentionBytes] = "16MiB",
    };

    public static async Task RunAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        var admin = client.Admin;
        var topics = (await admin.ListTopicsAsync(cancellationToken)).Select(static topic => topic.Name);
        (string Name, int Partitions)[] wanted = [(Orders, 3), (Shipments, 2), (Payments + ".dead", 1), (Emails + ".dead", 1)];
        await Task.WhenAll(wanted.ExceptBy(topics, static topic => topic.Name).Select(topic =>
            admin.CreateTopicAsync(topic.Name, new CreateTopicOptions { Partitions = topic.Partitions, Config = Retention }, cancellationToken)));

        var subscriptions = (await admin.ListSubscriptionsAsync(cancellationToken)).Select(static one => one.Name);
        var retries = new Dictionary<string, string> { [SubscriptionSetting.FailuresMax] = "3", [SubscriptionSetting.Backoff] = "300ms" };
        foreach (var (name, topic) in new[] { (Name: Payments, Orders), (Name: Emails, Shipments) }.ExceptBy(subscriptions, static one => one.Name))
        {
            await admin.CreateSubscriptionAsync(name, topic, new() { Settings = retries }, cancellationToken);
        }

        if (!(await admin.ListGroupsAsync(cancellationToken)).Any(static group => group.Name == Archive))
        {
            await admin.ResetGroupAsync(Archive, new() { Topic = Orders, To = StartPosition.Earliest, Create = true }, cancellationToken);
        }

        if (!(await admin.Security.ListUsersAsync(cancellationToken)).Any(static user => user.Name == Viewer))
        {
            await admin.Security.CreateUserAsync(Viewer, password: null, cancellationToken: cancellationToken);
            await admin.Security.AddAclsAsync(
                [new AclEntry($"User:{Viewer}", AclResourceType.Topic, "demo.", AclOperation.Read) { IsPrefix = true }], cancellationToken);
            await admin.Security.SetQuotaAsync(Viewer, new Quota(FetchBytesPerSecond: 1 << 20), cancellationToken);
        }

        if (!topics.Contains(DemoStock.Topic))
        {
            await DemoStock.CreateAsync(client, cancellationToken);
        }
    }
}
