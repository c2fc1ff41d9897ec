using System.Collections.Concurrent;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Links.Schemas;

/// <summary>
/// What is known of a source's registry. Registries have no change feed, so a refresh asks for the next few ids, which
/// finds new schemas at once, and rereads a few subjects in turn, which finds everything else. One call at a time.
/// </summary>
internal sealed class RegistryScan(ISourceRegistry registry)
{
    private const int IdsAhead = 3;
    private const int SubjectsPerRefresh = 4;
    private const int RequestsMax = 8;

    /// <summary>The most text that waits to be stored. Further versions are read by the next refresh.</summary>
    private const long UnstoredCharsMax = 16 << 20;

    private readonly ConcurrentDictionary<string, bool> _due = [];
    private readonly Queue<string> _turns = [];
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, SourceException> _failed = [];
    private long _unstoredChars;
    private bool _isRereadingAll;

    public ConcurrentDictionary<string, ScannedSubject> Subjects { get; } = [];

    /// <summary>The registry's configuration; null if it is unknown.</summary>
    public SchemaConfig? Global { get; private set; }

    /// <summary>Whether the user may not list the subjects.</summary>
    public bool IsDenied { get; private set; }

    public int HighestId { get; private set; }

    /// <summary>Whether subjects are left for the next refresh.</summary>
    public bool HasMore => !_due.IsEmpty;

    /// <summary>What it has read before a failure stays, and the next call continues from there.</summary>
    /// <param name="rereadsAll">Whether every subject is read again.</param>
    public async Task RefreshAsync(bool rereadsAll, CancellationToken cancellationToken)
    {
        _unstoredChars = 0;
        if (!HasMore || (rereadsAll && !_isRereadingAll))
        {
            await ChooseAsync(rereadsAll, cancellationToken);
            _isRereadingAll = rereadsAll;
        }

        foreach (var name in _failed.Keys)
        {
            _due[name] = _failed.TryRemove(name, out _);
        }

        await ReadDueAsync(cancellationToken);
        for (var (id, misses) = (HighestId + 1L, 0); !HasMore && misses < IdsAhead && id <= int.MaxValue; id++)
        {
            foreach (var (subject, number) in await ListUsesAsync((int)id, cancellationToken))
            {
                // A permanently deleted version's number can be used again.
                Subjects.GetValueOrDefault(subject)?.Versions.Remove(number);
                _due[subject] = true;
            }

            await ReadDueAsync(cancellationToken);
            (id, misses) = HighestId >= id ? (HighestId, 0) : (id, misses + 1);
        }

        if (_failed.FirstOrDefault() is ({ } failed, var error))
        {
            throw new SourceException($"Subject {SchemaOutcome.Quote(failed)} is not read. {error.Message}", error);
        }
    }

    /// <summary>
    /// Frees the text of the versions that were handled. One whose references may still arrive is kept until then.
    /// </summary>
    public void DropTexts()
    {
        foreach (var version in Subjects.Values.SelectMany(static subject => subject.Versions.Values))
        {
            var mayResolve = HasMore && version is { Problem: not null, Unstored.Schema.References.Count: > 0 };
            version.Unstored = mayResolve ? version.Unstored : null;
        }
    }

    private async Task ChooseAsync(bool rereadsAll, CancellationToken cancellationToken)
    {
        if (rereadsAll || _turns.Count == 0)
        {
            var names = await ListSubjectsAsync(cancellationToken);
            Global = await ReadConfigAsync("", cancellationToken);
            _turns.Clear();
            foreach (var name in Subjects.Keys.Except(names))
            {
                Subjects.TryRemove(name, out _);
                _failed.TryRemove(name, out _);
                _due.TryRemove(name, out _);
            }

            foreach (var name in names)
            {
                _turns.Enqueue(name);
                if (rereadsAll || !Subjects.ContainsKey(name))
                {
                    _due[name] = true;
                }
            }
        }

        for (var i = 0; i < SubjectsPerRefresh && _turns.TryDequeue(out var name); i++)
        {
            _due[name] = true;
        }
    }

    private Task ReadDueAsync(CancellationToken cancellationToken) => Parallel.ForEachAsync(
        _due.Keys,
        new ParallelOptions { MaxDegreeOfParallelism = RequestsMax, CancellationToken = cancellationToken },
        async (name, token) =>
        {
            var subject = Subjects.GetOrAdd(name, static _ => new());
            try
            {
                subject.IsDenied = false;
                if (!await TryReadAsync(name, subject, token))
                {
                    return;
                }
            }
            catch (UnauthorizedAccessException)
            {
                subject.IsDenied = true;
            }
            catch (SourceException error) when (_failed.Count < RequestsMax)
            {
                // A few broken subjects do not hold up the others. More failures mean an outage.
                _failed[name] = error;
            }

            _due.TryRemove(name, out _);
        });

    /// <summary>False if it stopped at <see cref="UnstoredCharsMax"/>.</summary>
    private async Task<bool> TryReadAsync(string name, ScannedSubject subject, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _unstoredChars) > UnstoredCharsMax)
        {
            return false;
        }

        var listed = await registry.ListVersionsAsync(name, cancellationToken);
        var numbers = listed.Select(static one => one.Number).ToHashSet();
        subject.Versions.Keys.Except(numbers).ToList().ForEach(number => subject.Versions.Remove(number));
        foreach (var (number, isDeleted) in listed.Take(SchemaStoreLimits.VersionsMax))
        {
            // A refused version may pass after a change on either side, and the last one's number may be reused.
            if (!subject.Versions.TryGetValue(number, out var version) || version.Problem is not null
                || (number == listed[^1].Number && version.Unstored is null))
            {
                if (version is null && Volatile.Read(ref _unstoredChars) > UnstoredCharsMax)
                {
                    return false;
                }

                var read = await ReadAsync(name, number, cancellationToken);
                var text = version is null ? read?.Unstored?.Schema : null;
                Interlocked.Add(ref _unstoredChars, text?.Text.Length + text?.Metadata.Length ?? 0);
                version = version is { Problem: null } && version.Id == read?.Id ? version : read;
            }

            if (version is not null)
            {
                version.IsDeleted = isDeleted;
                subject.Versions[number] = version;
            }
        }

        subject.Config = await ReadConfigAsync(name, cancellationToken);
        return true;
    }

    private async Task<ScannedVersion?> ReadAsync(string name, int number, CancellationToken cancellationToken)
    {
        try
        {
            // An alias answers with a version of its target, which is copied under its own name.
            if (await registry.ReadAsync(name, number, cancellationToken) is not ({ } read, var hasRules)
                || (read.Subject, read.Version) != (name, number))
            {
                return null;
            }

            lock (_gate)
            {
                HighestId = Math.Max(HighestId, read.Id);
            }

            return new(read.Id) { Unstored = read, HasRules = hasRules };
        }
        catch (InvalidDataException error)
        {
            return new(0) { Problem = error.Message };
        }
    }

    private async Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellationToken)
    {
        try
        {
            IsDenied = false;
            return await registry.ListSubjectsAsync(cancellationToken);
        }
        catch (UnauthorizedAccessException)
        {
            IsDenied = true;
            return [];
        }
    }

    /// <summary>Null if the user may read the schemas but not their configuration.</summary>
    private async Task<SchemaConfig?> ReadConfigAsync(string subject, CancellationToken cancellationToken)
    {
        try
        {
            return await registry.ReadConfigAsync(subject, cancellationToken);
        }
        catch (UnauthorizedAccessException)
        {
            return null;
        }
    }

    private async Task<IReadOnlyList<(string, int)>> ListUsesAsync(int id, CancellationToken cancellationToken)
    {
        try
        {
            return await registry.ListUsesAsync(id, cancellationToken);
        }
        catch (UnauthorizedAccessException)
        {
            // Some registries also deny ids that do not exist. Subjects are then found in their turn.
            return [];
        }
    }
}
