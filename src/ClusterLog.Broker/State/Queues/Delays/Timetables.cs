using System.Collections.Concurrent;
using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>
/// The <see cref="Timetable"/>s of the queues that this broker leads, a file each. It waits for the disk. Safe to use from any thread,
/// one at a time for each queue.
/// </summary>
/// <param name="disk">Where their folder is.</param>
/// <param name="hasRoom">Whether the disk may be written to: the log goes first.</param>
/// <param name="logger">Hears of those that fail.</param>
internal sealed class Timetables(IStorageDisk disk, Func<bool> hasRoom, ILogger logger)
{
    /// <summary>Holds only caches: it is emptied at startup.</summary>
    public const string Folder = "delays";

    private readonly ConcurrentDictionary<string, Timetable> _byPath = new(StringComparer.Ordinal);

    /// <summary>Deletes the files of an earlier life. Before any other call.</summary>
    public void Start() => Try(Folder, () =>
    {
        foreach (var name in disk.ListFiles(Folder))
        {
            disk.Delete($"{Folder}/{name}");
        }
    });

    /// <summary>Whether a queue has one.</summary>
    public bool Has(GroupId group, LogIndex subscription) => !_byPath.IsEmpty && _byPath.ContainsKey(PathOf(group, subscription));

    /// <summary>See <see cref="Timetable.Exchange"/>; null where that fails, and the timetable is gone.</summary>
    public TimetableRest? Exchange(GroupId group, LogIndex subscription, TimetableExchange exchange)
    {
        var path = PathOf(group, subscription);
        TimetableRest? rest = null;
        Try(path, () => rest = Exchange(path, exchange));
        if (rest is not { Count: > 0 })
        {
            Delete(group, subscription);
        }

        return rest;
    }

    /// <summary>Nobody needs a queue's timetable any more.</summary>
    public void Delete(GroupId group, LogIndex subscription)
    {
        var path = PathOf(group, subscription);
        if (_byPath.TryRemove(path, out _))
        {
            Try(path, () => disk.Delete(path));
        }
    }

    private static string PathOf(GroupId group, LogIndex subscription) => $"{Folder}/{group.Value}-{subscription.Value}";

    private TimetableRest Exchange(string path, TimetableExchange exchange)
    {
        if (exchange.Records.Count > 0 && !hasRoom())
        {
            throw new IOException("The disk is nearly full, or has failed.");
        }

        if (exchange.IsFirst)
        {
            disk.CreateDirectory(Folder);
            _byPath[path] = new Timetable(disk.Cipher);
        }

        using var file = disk.Open(path, exchange.IsFirst ? FileUse.Create : FileUse.Write);
        return _byPath[path].Exchange(file, exchange);
    }

    private void Try(string path, Action action)
    {
        try
        {
            action();
        }
        catch (Exception error)
        {
            // Whatever it is: the log has all that they have.
            logger.TimetableLost(path, error.Message);
        }
    }
}
