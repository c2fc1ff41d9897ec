using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Commands;

/// <summary>The value of <c>backup restore --as</c>, which may be a given name such as a Redis key.</summary>
internal sealed record RestoredName(string Stored, QueueName Given)
{
    public static RestoredName Parse(string text)
    {
        try
        {
            var (name, virtualHost) = QueueName.Split(text, null);
            return new(QueueName.Resolve(text), QueueName.Create(name, virtualHost));
        }
        catch (ArgumentException error)
        {
            throw new UsageException($"--as: {error.Message}");
        }
    }

    /// <summary>Records a name that the restored topic's own does not show. Returns a warning if that fails.</summary>
    public async Task<string?> RecordAsync(CatalogAdmin catalog, CancellationToken cancellationToken)
    {
        if (Stored != Given.ToStoredName() || QueueNameEntry.For(Given) is not [var entry])
        {
            return null;
        }

        try
        {
            // The restore has marked a Redis stream, but it knows only the stored name.
            var streams = await catalog.ListAsync(QueueNameEntry.StreamKind, cancellationToken);
            var isStream = Given.VirtualHost == QueueNames.DefaultVirtualHost
                && streams.Any(one => one.Key == QueueNameEntry.StreamKeyOf(Stored));
            entry = isStream
                ? QueueNameEntry.ForStream(Given.Name)
                : entry with { OwnerSubscription = "", OwnerTopic = Stored };
            await catalog.ChangeAsync([CatalogChange.Put(entry)], cancellationToken);
            return null;
        }
        catch (ClusterLogException error)
        {
            return $"Listings will show the topic under its stored name: {error.Message}";
        }
    }
}
