using ClusterLog.Broker.State.Groups;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>What stands in logs and checkpoints for ever.</summary>
public sealed class GroupCodecTests
{
    private static readonly MemberInfo Member = new("m", "i", "c", "h", "r", 45_000, Subscription.Of(["b", "a", "b"], "x*"));

    private static readonly GroupLimits Limits = new(1, 2, 3, 4);

    public static TheoryData<string, string> Commands => new()
    {
        { "Join", "95" + "01" + "a167" + "98a16da169a163a168a172cdafc892a161a162a2782a" + "05" + "9401020304" },
        { "Release", "93" + "02" + "a167" + "92" + "93a1740007" + "93a1740108" },
        { "Leave", "95" + "03" + "a167" + "92a16da16e" + "c3" + "05" },
        { "Commit", "96" + "04" + "a167" + "a16d" + "05" + "9401020304" + "91" + "96a174020307cd012ca16e" },
        { "Plan", "97" + "05" + "a167" + "09" + "08" + "920506" + "91" + "93a1740293010200" + "91" + "92a17503" },
        { "Delete", "92" + "06" + "a167" },
        { "Forget", "93" + "07" + "a167" + "05" },
        { "Note", "92" + "08" + "07" },
    };

    [Theory]
    [MemberData(nameof(Commands))]
    public void Encode_OfACommand_GivesGoldenBytesThatReadBack(string kind, string golden)
    {
        GroupCommand command = kind switch
        {
            "Join" => new JoinCommand("g", Member, 5, Limits),
            "Release" => new ReleaseCommand("g", [("t", 0, 7), ("t", 1, 8)]),
            "Leave" => new LeaveCommand("g", ["m", "n"], IsExpired: true, 5),
            "Commit" => new CommitCommand("g", "m", 5, Limits, [new CommittedOffset("t", 2, 3, 7, 300, "n")]),
            "Plan" => new PlanCommand("g", 9, 8, [5, 6], [new PlannedTopic("t", 2, [1, 2, 0])], [("u", 3)]),
            "Delete" => new DeleteCommand("g"),
            "Forget" => new ForgetCommand("g", 5),
            _ => new NoteAssignmentCommand(new LogIndex(7)),
        };
        var bytes = GroupCommandCodec.Encode(command);
        Assert.Equal(golden, Convert.ToHexStringLower(bytes.Span));
        Assert.Equal(bytes, Reencoded(bytes), static (left, right) => left.Span.SequenceEqual(right.Span));

        // A later version may say more.
        var longer = bytes.ToArray().Append((byte)0xc0).ToArray();
        longer[0]++;
        Assert.Equal(bytes, Reencoded(longer), static (left, right) => left.Span.SequenceEqual(right.Span));
        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.Null(GroupCommandCodec.Decode(bytes[..length], out var error));
            Assert.False(string.IsNullOrEmpty(error));
        }
    }

    [Theory]
    [InlineData("920967")]
    [InlineData("9106")]
    [InlineData("9204a167")]
    [InlineData("9604a167a16d0594010203049196a174020307ffa16e")]
    public void Decode_OfNoCommand_SaysWhy(string hex)
    {
        Assert.Null(GroupCommandCodec.Decode(Convert.FromHexString(hex), out var error));
        Assert.False(string.IsNullOrEmpty(error));
    }

    [Fact]
    public void Encode_OfAState_GivesGoldenBytes()
    {
        var table = new GroupTable { NotedAssignment = new LogIndex(7) };
        table.Apply(10, new JoinCommand("g", Member, 5, new GroupLimits(9, 9, 9, 1 << 20)));
        table.Apply(11, new PlanCommand("g", 10, 8, [10], [new PlannedTopic("t", 2, [0, 1])], []));
        table.Apply(12, new CommitCommand("g", "m", 6, new GroupLimits(9, 9, 9, 1 << 20), [new CommittedOffset("t", 2, 1, 11, 300, "n")]));
        table.Apply(13, new LeaveCommand("g", ["x"], IsExpired: false, 7));
        var bytes = GroupTableCodec.Encode(table);
        Assert.Equal("4701", Convert.ToHexStringLower(bytes.Span[..2]));
        Assert.Equal(
            "92" + "07" + "91"
            + "99" + "a167" + "0b" + "0a" + "0a" + "08" + "06" + "91a178"
            + "91" + "94" + "0a" + "0b" + "0a" + "98a16da169a163a168a172cdafc892a161a162a2782a"
            + "91" + "94" + "a174" + "02" + "02" + "92" + "c0" + "97" + "01" + "01" + "0b" + "00" + "cd012c" + "a16e" + "06",
            Convert.ToHexStringLower(bytes.Span[StateEnvelope.HeaderBytes..]));
        Assert.True(bytes.Span.SequenceEqual(GroupTableCodec.Encode(GroupTableCodec.Decode(bytes)).Span));
    }

    [Fact]
    public void Decode_OfAnyPrefixOrOfRandomBodies_GivesAStateThatReadsBackOrARefusal()
    {
        var script = new GroupScript();
        script.Topics.Set("t", 3);
        script.Commit("", 1, 5, note: "n");
        script.Join("a");
        script.Plan();
        script.Join("b", instance: "i");
        script.Plan();
        var golden = GroupTableCodec.Encode(script.Table).ToArray();
        for (var length = 0; length < golden.Length; length++)
        {
            Assert.Throws<InvalidDataException>(() => GroupTableCodec.Decode(golden.AsMemory(0, length)));
        }

        var (random, read) = (new Random(5), 0);
        for (var round = 0; round < 20_000; round++)
        {
            var state = golden.ToArray();
            for (var change = random.Next(1, 4); change > 0; change--)
            {
                state[random.Next(StateEnvelope.HeaderBytes, state.Length)] = (byte)random.Next(256);
            }

            StateEnvelope.Seal(state, StateEnvelope.Groups, GroupTableCodec.Version);
            try
            {
                var bytes = GroupTableCodec.Encode(GroupTableCodec.Decode(state));
                Assert.True(bytes.Span.SequenceEqual(GroupTableCodec.Encode(GroupTableCodec.Decode(bytes)).Span));
                read++;
            }
            catch (InvalidDataException)
            {
                // Refused in words.
            }
        }

        Assert.True(read > 0);
    }

    private static ReadOnlyMemory<byte> Reencoded(ReadOnlyMemory<byte> bytes)
    {
        var command = GroupCommandCodec.Decode(bytes, out var error);
        Assert.True(command is not null, error);
        return GroupCommandCodec.Encode(command);
    }
}
