using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// This broker's object <c>holders/ID</c>, which tells it from a copy of its data directory. It holds a hash of where
/// the broker runs, which differs for a clone, and a growing generation, which a restored directory has not reached.
/// <code>PLACE-HASH GENERATION METADATA-VERSION</code>
/// </summary>
/// <param name="place">The broker's host and the path of its data directory.</param>
/// <param name="generation">The last one that was saved; 0 for none.</param>
/// <param name="save">Makes a generation durable in the data directory.</param>
internal sealed class HolderRecord(
    RemoteStore store, int brokerId, Func<MetadataSnapshot> metadata, string place, long generation, Action<long> save)
{
    private readonly string _placeHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place)), 0, 8);
    private long _generation = generation;

    public int BrokerId => brokerId;

    public string Folder => store.Folder + "holders/";

    public string KeyOf(int broker) => $"{Folder}{broker}";

    /// <summary>Whether this directory, or one that it replaced, wrote the record from here. Thread safe.</summary>
    public async Task<bool> MatchesAsync(CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(cancellationToken);
        var own = Volatile.Read(ref _generation);

        // Disks may be replaced one after another before any of them has written its record, as in a store outage.
        var registeredAt = metadata().Brokers.GetValueOrDefault(brokerId)?.DirectorySince.Value;
        var isReplacement = own == 0 && registeredAt > stored.Version;
        return stored.PlaceHash == _placeHash && (stored.Generation <= own || isReplacement);
    }

    /// <summary>Outdates every copy of the data directory that exists so far. One call at a time.</summary>
    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        // The clock gets ahead of a former owner, whose record a claim has deleted.
        var stored = await ReadAsync(cancellationToken);
        var now = store.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var next = Math.Max(now, Math.Max(stored.Generation, _generation) + 1);

        // The disk goes first, so that the record still matches after a crash or a failed put.
        save(next);
        Volatile.Write(ref _generation, next);
        var text = $"{_placeHash} {next} {metadata().Version.Value}";
        await store.WriteTextAsync(KeyOf(brokerId), text, cancellationToken);
    }

    private async Task<Content> ReadAsync(CancellationToken cancellationToken)
    {
        var text = await store.ReadTextAsync(KeyOf(brokerId), cancellationToken);
        if (text?.Split(' ') is [var hash, var first, var second]
            && long.TryParse(first, CultureInfo.InvariantCulture, out var stored)
            && ulong.TryParse(second, CultureInfo.InvariantCulture, out var version))
        {
            return new(hash, stored, version);
        }

        return default;
    }

    private readonly record struct Content(string? PlaceHash, long Generation, ulong Version);
}
