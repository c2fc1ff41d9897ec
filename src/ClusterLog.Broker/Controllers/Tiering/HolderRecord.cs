using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// This broker's object <c>holders/ID</c>, which tells it from a copy of its data directory. It holds a hash of where
/// the broker runs, which differs for a clone, and a growing generation, which a restored directory has not reached.
/// <code>PLACE-HASH GENERATION</code>
/// </summary>
/// <param name="place">The broker's host, and the path and identity of its data directory.</param>
/// <param name="generation">The last one that was saved; 0 for none.</param>
/// <param name="save">Makes a generation durable in the data directory.</param>
internal sealed class HolderRecord(RemoteStore store, int brokerId, string place, long generation, Action<long> save)
{
    private readonly string _placeHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place)), 0, 8);
    private long _generation = generation;

    public int BrokerId => brokerId;

    public string Folder => store.Folder + "holders/";

    public string KeyOf(int broker) => $"{Folder}{broker}";

    /// <summary>Whether this directory wrote the record from here. Thread safe.</summary>
    public async Task<bool> MatchesAsync(CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(cancellationToken);
        return stored.PlaceHash == _placeHash && stored.Generation <= Volatile.Read(ref _generation);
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
        await store.WriteTextAsync(KeyOf(brokerId), $"{_placeHash} {next}", cancellationToken);
    }

    private async Task<Content> ReadAsync(CancellationToken cancellationToken)
    {
        var text = await store.ReadTextAsync(KeyOf(brokerId), cancellationToken);
        if (text?.Split(' ') is [var hash, var number]
            && long.TryParse(number, CultureInfo.InvariantCulture, out var stored))
        {
            return new(hash, stored);
        }

        return default;
    }

    private readonly record struct Content(string? PlaceHash, long Generation);
}
