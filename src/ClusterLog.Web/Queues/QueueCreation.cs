using ClusterLog.Client;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Web.Queues;

/// <summary>Creates a queue from the names that a user typed.</summary>
internal static class QueueCreation
{
    /// <returns>The stored name.</returns>
    public static async Task<string> CreateAsync(
        QueueAdmin queues,
        NameTranslator names,
        string name,
        string? virtualHost,
        QueueOptions options,
        CancellationToken cancellationToken)
    {
        var stored = names.Resolve(name, virtualHost);
        options = options with { Settings = names.Resolve(options.Settings, virtualHost) };

        // This overload also records the given name.
        await (names.Find(stored) is { } given && given.ToStoredName() == stored
            ? queues.CreateAsync(given, options, cancellationToken)
            : queues.CreateAsync(stored, options, cancellationToken));
        return stored;
    }
}
