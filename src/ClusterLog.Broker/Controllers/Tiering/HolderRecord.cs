using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// This broker's object <c>holders/ID</c>, which tells it from a copy of its data directory. It holds a hash of where
/// the broker runs, which differs for a clone, and a growing generation, which a restored directory has not reached.
/// A hash of the volume's serial, where there is one, differs for a disk image.
/// <code>PLACE-HASH GENERATION [VOLUME-HASH]</code>
/// </summary>
/// <param name="place">The broker's host, and the path and identity of its data directory.</param>
/// <param name="generation">The last one that was saved; 0 for none.</param>
/// <param name="save">Makes a generation durable in the data directory.</param>
internal sealed class HolderRecord(RemoteStore store, int brokerId, string place, long generation, Action<long> save)
{
    private readonly string _placeHash = HashOf(place);
    private long _generation = generation;

    public int BrokerId => brokerId;

    /// <summary>The serial of the data directory's volume; null if it is not known.</summary>
    public string? Volume { get; init; }

    /// <summary>False while the broker may return to release 0.4.0, which cannot read a record with a volume.</summary>
    public Func<bool> MayWriteVolume { get; init; } = static () => true;

    public string Folder => store.Folder + "holders/";

    public string KeyOf(int broker) => $"{Folder}{broker}";

    /// <summary>Whether this directory wrote the record from here. Thread safe.</summary>
    public async Task<bool> MatchesAsync(CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(cancellationToken);
        var isOtherVolume = stored.VolumeHash is not null && Volume is not null && stored.VolumeHash != HashOf(Volume);
        return stored.PlaceHash == _placeHash && !isOtherVolume && stored.Generation <= Volatile.Read(ref _generation);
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
        var text = $"{_placeHash} {next}";

        // Just after a start, the metadata may not show the feature level yet.
        if (Volume is not null && (stored.VolumeHash is not null || MayWriteVolume()))
        {
            text += $" {HashOf(Volume)}";
        }

        await store.WriteTextAsync(KeyOf(brokerId), text, cancellationToken);
    }

    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);

    private async Task<Content> ReadAsync(CancellationToken cancellationToken)
    {
        var text = await store.ReadTextAsync(KeyOf(brokerId), cancellationToken);
        if (text?.Split(' ') is [var hash, var number, .. var rest]
            && long.TryParse(number, CultureInfo.InvariantCulture, out var stored))
        {
            return new(hash, stored, rest.FirstOrDefault());
        }

        return default;
    }

    private readonly record struct Content(string? PlaceHash, long Generation, string? VolumeHash);
}
