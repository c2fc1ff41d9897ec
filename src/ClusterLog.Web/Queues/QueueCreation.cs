using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Web.Queues;

/// <summary>Creates a queue from the names that a user typed.</summary>
internal static class QueueCreation
{
    /// <returns>The stored name.</returns>
    public static async Task<string> CreateAsync(
        Admin admin,
        NameTranslator names,
        string name,
        string? virtualHost,
        QueueOptions options,
        CancellationToken cancellationToken)
    {
        var stored = names.Resolve(name, virtualHost);
        await RequireNoPlainTopicAsync(admin, stored, cancellationToken);
        options = options with { Settings = names.Resolve(options.Settings, virtualHost) };

        // This overload also records the given name.
        await (names.Find(stored) is { } given && given.ToStoredName() == stored
            ? admin.Queues.CreateAsync(given, options, cancellationToken)
            : admin.Queues.CreateAsync(stored, options, cancellationToken));
        return stored;
    }

    // Brokers would make the queue a subscription to that topic, with all its records.
    private static async Task RequireNoPlainTopicAsync(Admin admin, string name, CancellationToken cancellationToken)
    {
        if ((await admin.ListTopicsAsync(cancellationToken)).Any(topic => topic.Name == name)
            && (await admin.ListSubscriptionsAsync(cancellationToken)).All(queue => queue.Name != name))
        {
            throw new ClusterLogException(
                ErrorCode.TopicAlreadyExists,
                $"Topic '{name}' already exists. Create a subscription to it, or choose another name.");
        }
    }
}
