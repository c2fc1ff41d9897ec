using BenchmarkDotNet.Attributes;
using ClusterLog.Raft;

namespace ClusterLog.Micro;

/// <summary>
/// The core of a leader of three, alone: an entry is proposed, leaves for the followers and the disk, is acknowledged by all
/// of them, and committed. No disk and no network take part.
/// </summary>
[MemoryDiagnoser]
public class RaftBenchmarks
{
    private static readonly ReplicaId[] Voters = [new(1), new(2), new(3)];

    private readonly byte[] _payload = new byte[1024];
    private readonly EndlessLog _log = new();
    private RaftCore _core = null!;

    [GlobalSetup]
    public void Lead()
    {
        _core = new RaftCore(new RaftOptions(), Voters[0], Voters, _log, default, LogIndex.Zero, new Random(1));
        _core.Campaign();
        _core.Step(new PreVoteResponse(Voters[1], Voters[0], _core.Term.Next, Granted: true));
        _core.Durable(_core.TakeOutput().Token!.Value);
        _core.Step(new VoteResponse(Voters[1], Voters[0], _core.Term, Granted: true));
        Commit();
    }

    [Benchmark]
    public void ProposeAndCommit()
    {
        _core.Propose(EntryKind.Data, offsetCount: 1, maxTimestamp: 0, _payload, out _);
        Commit();
    }

    private void Commit()
    {
        var token = TakeOutput().Token;
        foreach (var follower in Voters.AsSpan(1))
        {
            _core.Step(new AppendResponse(
                follower, Voters[0], _core.Term, _log.LastIndex, Rejected: false, LogIndex.Zero, Term.Zero));
        }

        _core.Durable(token!.Value);
        if (TakeOutput().Commit != _log.LastIndex)
        {
            throw new InvalidOperationException($"Entry {_log.LastIndex} was not committed.");
        }
    }

    /// <summary>As a replica does, which gives each output back.</summary>
    private (DurableToken? Token, LogIndex Commit) TakeOutput()
    {
        var output = _core.TakeOutput();
        var told = (output.Token, output.Commit);
        _core.Reuse(output);
        return told;
    }
}
