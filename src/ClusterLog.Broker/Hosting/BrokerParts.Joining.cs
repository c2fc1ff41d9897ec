using System.Globalization;
using ClusterLog.Broker.Controllers.Joining;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Storage;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <content>Which cluster the broker is in, and who else is.</content>
internal sealed partial class BrokerParts
{
    private IReadOnlyList<int> _founders = [];
    private IReadOnlyList<PeerAddress> _first = [];
    private readonly Lock _followLock = new();
    private MetadataSnapshot? _followed;

    public MetadataKeeper Keeper { get; private set; } = null!;

    /// <summary>Meets members that joined while this broker was away.</summary>
    public MemberFinder Finder { get; private set; } = null!;

    private FoundMembers Found => field ??= new FoundMembers(Options.BrokerId);

    /// <summary>Ties what the peers say to whom it concerns, strangers at the door among them.</summary>
    private void Attach(PeerEvents events, PeerOptions peers, ILogger logger)
    {
        Keeper = new MetadataKeeper(peers, Metadata, MetadataService, Mesh, new IdRandom(), Time, logger);
        Finder = new MemberFinder(
            Options.BrokerId, Metadata, Mesh, () => Mesh.Membership.Members.Keys, LearnMembers, Time, logger);
        Mesh.Follow(Mesh.Membership with { ClusterId = Storage.ClusterId });
        RecallMembers();
        Metadata.OnUnreadable = Fail;
        events.Greeted = CompareLevels;
        events.Attach(
            Shards,
            Mesh,
            Leaders,
            new PeerQuestions(MetadataService, Admission, Horizons, Balancer, Metadata, Lags, Letters, Shards),
            Balancer,
            new JoinDoor(peers, Options.JoinToken, Metadata, MetadataService, logger));
    }

    private PeerAdmission? NewPeerAdmission() => Options.JoinToken.Length == 0 ? null : new(Options.JoinToken, DirectoryOf);

    private long? DirectoryOf(int broker) =>
        Metadata.Snapshot.Brokers.TryGetValue(broker, out var registered) ? registered.DirectoryId
        : Storage.Founders is { } founders && founders.TryGetValue(broker, out var directory) ? directory
        : null;

    /// <summary>Where the others are, by the settings, or by what is noted of having joined.</summary>
    private void RecallMembers()
    {
        if (Options.Cluster.Count > 0)
        {
            (_first, _founders) = (Options.Cluster, [.. Options.Cluster.Select(static member => member.BrokerId)]);
        }
        else if (Storage.JoinedBefore is { } note)
        {
            Recall(note);
        }
        else if (Options.Join.Count == 0)
        {
            throw new DataDirectoryException(
                $"Broker {Options.BrokerId} has not joined a cluster: it needs Join, or Cluster where it is a first member.");
        }
    }

    private void Recall(JoinedNote note)
    {
        _founders = [.. note.Founders
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(static id => int.Parse(id, CultureInfo.InvariantCulture))];
        lock (_followLock)
        {
            _first = KnownMembers.Read(note.Members);
            var before = Mesh.Membership;
            Mesh.Follow(PeerMembership.Of(_first, note.Founders, note.ClusterId) with
            {
                Members = before.Members.SetItems(_first.Select(static first => KeyValuePair.Create(first.BrokerId, first))),
                Removed = before.Removed,
            });
        }
    }

    /// <summary>
    /// Joins, where this broker is no founder and has not joined before. One that has only asks where the others are by
    /// now: it gets on without an answer, as long as it finds one of those that it knows.
    /// </summary>
    /// <exception cref="JoinRefusedException">A member does not let it join.</exception>
    private async Task EnterAsync(BrokerInfo self, ILogger logger)
    {
        if (Options.Cluster.Count > 0 || Options.Join.Count == 0)
        {
            return;
        }

        using var joiner = new Joiner(Options, self, Time, logger);
        if (Storage.JoinedBefore is null)
        {
            var note = await joiner.JoinAsync(_stopping.Token);
            Storage.SaveJoined(note);
            Recall(note);
        }
        else if (Storage.Joined is not null)
        {
            await AskAgainAsync(joiner, logger);
        }
    }

    private async Task AskAgainAsync(Joiner joiner, ILogger logger)
    {
        try
        {
            if (await joiner.TryJoinAsync(_stopping.Token) is { } note)
            {
                Storage.SaveJoined(note);
                Recall(note);
            }
        }
        catch (JoinRefusedException refusal)
        {
            logger.JoinRetried(Options.BrokerId, string.Join(',', Options.Join), refusal.Message);
        }
    }

    /// <summary>On the shard of the metadata: what it says of the members, the mesh does.</summary>
    private void FollowMembers(MetadataSnapshot snapshot)
    {
        if (_followed is { } before
            && ReferenceEquals(before.Brokers, snapshot.Brokers)
            && ReferenceEquals(before.Removed, snapshot.Removed)
            && before.ClusterId == snapshot.ClusterId
            && before.FeatureLevel == snapshot.FeatureLevel)
        {
            return;
        }

        lock (_followLock)
        {
            _followed = snapshot;
            Follow(snapshot);
        }

        if (snapshot is { FeatureLevel: >= FeatureLevel.Safeguards, ClusterId: not 0 })
        {
            Storage.SaveClusterId(snapshot.ClusterId);
        }

        if (snapshot.IsRemoved(Options.BrokerId, Storage.DirectoryId))
        {
            Fail(new BrokerException(
                ErrorCode.BrokerRemoved,
                $"Broker {Options.BrokerId} was removed from cluster '{Options.ClusterName}': with an empty data directory "
                + "it may join again"));
        }
    }

    /// <summary>What a peer tells of the members, the mesh does too, as long as the metadata here is older; gives what is news.</summary>
    private IReadOnlyList<PeerAddress> LearnMembers(KnownMembers told)
    {
        lock (_followLock)
        {
            // The metadata's shard may be about to follow this snapshot as well, and never an older one afterwards.
            var snapshot = Metadata.Snapshot;
            var news = Found.Take(told, snapshot, Mesh.Membership);
            if (news.Count > 0)
            {
                Follow(snapshot);
            }

            return news;
        }
    }

    private void Follow(MetadataSnapshot snapshot)
    {
        var members = _first.Where(first => !snapshot.Removed.ContainsKey(first.BrokerId))
            .ToDictionary(static first => first.BrokerId);
        foreach (var broker in snapshot.Brokers.Values)
        {
            if (ListenAddress.TryParse(broker.PeerAddress, out var address))
            {
                members[broker.BrokerId] = new PeerAddress(broker.BrokerId, address.Host, address.Port);
            }
        }

        Found.AddTo(members, snapshot);

        var known = Mesh.Membership;
        var id = snapshot.ClusterId != 0 ? snapshot.ClusterId : known.ClusterId;
        Mesh.Follow(PeerMembership.Of(members.Values, known.Founders, id) with
        {
            Removed = snapshot.Removed,
            FeatureLevel = snapshot.FeatureLevel,
            FeatureLevelSince = snapshot.FeatureLevelSince,
        });

        if (snapshot.FeatureLevel >= FeatureLevel.RecordsInWal)
        {
            Storage.KeepRecordsInWal();
        }
    }

    private void CompareLevels(PeerHello peer)
    {
        if (LevelComparison.Refuse(peer, Metadata.Snapshot) is { } reason)
        {
            Fail(reason);
        }
    }
}
