using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace ClusterLog.DotNextRaft;

/// <summary>One of three processes, each with a replica of every group. Lives until the process ends.</summary>
internal sealed class Node(int index, int portBase, string directory, bool isDirect)
{
    private const int Nodes = 3;
    private const int EntryBytes = 128 << 10;

    // 64 MiB over all groups, as in the buffer of ClusterLog's producer.
    private const int EntriesInFlightMax = 512;
    private const int WritersPerGroupMax = 64;

    private readonly List<RaftCluster> _groups = [];
    private readonly ReadOnlyMemory<byte> _entry = RandomNumberGenerator.GetBytes(EntryBytes);

    public int LedGroups => _groups.Count(Leads);

    public async Task AddGroupAsync()
    {
        var members = Enumerable.Range(portBase + (Nodes * _groups.Count), Nodes).Select(port => new IPEndPoint(IPAddress.Loopback, port)).ToArray();
        var configuration = new RaftCluster.TcpConfiguration(members[index])
        {
            // ClusterLog's defaults.
            LowerElectionTimeout = 1_000,
            UpperElectionTimeout = 2_000,
            HeartbeatThreshold = 0.3,
            RequestTimeout = TimeSpan.FromSeconds(3),
            ColdStart = false,
            ConfigurationStorage = null,
        };
        var builder = ((InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        foreach (var member in members)
        {
            builder.Add(member);
        }

        builder.Build();
        var log = new DurableLog(new WriteAheadLog.Options
        {
            Location = Path.Combine(directory, $"{index}-{_groups.Count}"),
            ChunkSize = 4 << 20,
            MemoryManagement = isDirect ? WriteAheadLog.MemoryManagementStrategy.PrivateMemory : WriteAheadLog.MemoryManagementStrategy.SharedMemory,
            NoBuffering = isDirect,
        });
        _groups.Add(new RaftCluster(configuration) { AuditTrail = log });
        await _groups[^1].StartAsync(CancellationToken.None);
    }

    /// <summary>Writes to the groups led here. Returns the bytes committed within the duration that follows the warm-up.</summary>
    public async Task<long> WriteAsync(TimeSpan warmUp, TimeSpan duration)
    {
        var clock = Stopwatch.StartNew();
        var writers = Math.Clamp(EntriesInFlightMax / _groups.Count, 1, WritersPerGroupMax);
        var bytes = await Task.WhenAll(
            from cluster in _groups
            from writer in Enumerable.Range(0, writers)
            select Task.Run(() => WriteAsync(cluster, clock, warmUp, warmUp + duration)));
        return bytes.Sum();
    }

    private static bool Leads(RaftCluster group) => !group.LeadershipToken.IsCancellationRequested;

    private async Task<long> WriteAsync(RaftCluster group, Stopwatch clock, TimeSpan from, TimeSpan until)
    {
        long bytes = 0;
        while (clock.Elapsed < until)
        {
            if (!Leads(group) || !await TryReplicateAsync(group))
            {
                await Task.Delay(250);
            }
            else if (clock.Elapsed >= from && clock.Elapsed < until)
            {
                bytes += EntryBytes;
            }
        }

        return bytes;
    }

    private async Task<bool> TryReplicateAsync(RaftCluster group)
    {
        try
        {
            await group.ReplicateAsync(_entry);
            return true;
        }
        catch (NotLeaderException)
        {
            return false;
        }
    }
}
