using System.Reflection;
using System.Runtime.Loader;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Testing;
using MessagePack;

namespace ClusterLog.Broker.Tests.State.Formats;

/// <summary>Compares the codecs with the hand-written ones of the build in the folder CLUSTERLOG_ORACLE.</summary>
[Trait("Category", "Sweep")]
public sealed class CommandOracleTests
{
    private static readonly string? Folder = Environment.GetEnvironmentVariable("CLUSTERLOG_ORACLE");
    private static readonly Lazy<Assembly> Old = new(static () => new OldBuild().LoadFromAssemblyName(new("ClusterLog.Broker")));
    private static readonly byte[] QueuePrefix = [0x93, 5, 0, 0x91];
    private static readonly object?[] Leaves =
        [null, true, "", -2, -1, 0, 1, 2, 9, 10, 21, 32, 256, int.MaxValue, 1L << 31, long.MaxValue, ulong.MaxValue, long.MinValue, Array.Empty<object>()];

    [Theory]
    [MemberData(nameof(CommandFormatTests.Formats), MemberType = typeof(CommandFormatTests))]
    public void Commands_Seeded_MatchTheOldCodec(string name)
    {
        Assert.SkipWhen(Folder is null, "CLUSTERLOG_ORACLE is not set.");
        var format = CommandFormat.Named(name);
        var golden = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var (values, accepted, rejected) = (0, 0, 0);
        for (var seed = 0; seed < 4000 / format.Types.Count; seed++)
        {
            var samples = CommandSamples.Create(seed);
            samples.Fill = seed switch { 0 => SampleFill.Required, 1 => SampleFill.All, _ => SampleFill.Random };
            foreach (var value in format.Types.Select(samples.Next))
            {
                var bytes = format.Encode(value);
                var old = OldDecode(name, bytes);
                Assert.Equal(Dump(value), Dump(old));
                Assert.Equal(bytes, OldEncode(name, old!));
                values++;
                var line = $"{Convert.ToHexString(OldEncode(name, old!))} {Dump(old)}";
                var form = seed < 2 ? $"{samples.Fill}" : Form(value, bytes);
                if (seed < 2 || !golden.Any(pair => pair.Key.StartsWith(value.GetType().Name + ".", StringComparison.Ordinal) && FormOfLine(pair.Value) == form))
                {
                    golden[$"{value.GetType().Name}.{form}"] = line;
                }

                var structural = seed < 12 && value is not GroupCommand { Transaction: not null }
                    ? Variants(MessagePackSerializer.Deserialize<object>(bytes)).Select(static tree => MessagePackSerializer.Serialize(tree))
                    : [];
                foreach (var mutated in samples.Mutations(bytes, 16).Concat(structural))
                {
                    var (then, now) = (OldDecode(name, mutated), format.Decode(mutated));
                    Assert.True(Dump(then) == Dump(now), $"{Convert.ToHexString(mutated)}: {Dump(then)} became {Dump(now)}");
                    (accepted, rejected) = now is null ? (accepted, rejected + 1) : (accepted + 1, rejected);
                    if (now is not null && now is not TransactionCommand { Participants.IsEmpty: false })
                    {
                        Assert.Equal(Try(() => OldEncode(name, then!)), Try(() => format.Encode(now)));
                    }
                }
            }
        }

        Console.WriteLine($"{name}: {values} values; {accepted} mutations accepted and {rejected} rejected by both");
        if (Environment.GetEnvironmentVariable("CLUSTERLOG_ACCEPT_GOLDEN") == "1")
        {
            var path = Path.Combine(RepositoryRoot.Path, $"tests/ClusterLog.Broker.Tests/State/Formats/{name}.golden");
            File.WriteAllLines(path, golden.Select(static pair => $"{pair.Key} {pair.Value}"));
        }

        string FormOfLine(string line) => Convert.FromHexString(line.Split(' ')[0]) is var bytes ? Form(format.Decode(bytes)!, bytes) : "";
    }

    [Fact]
    public void States_WithGeneratedRecords_MatchTheOldCodec()
    {
        Assert.SkipWhen(Folder is null, "CLUSTERLOG_ORACLE is not set.");
        for (var seed = 0; seed < 1000; seed++)
        {
            var samples = CommandSamples.Create(seed).With(static s => new RetiredKey(s.Next<UploadId>(), new byte[32]));
            var first = samples.Next<RemoteSegment>();
            var second = first with { Info = first.Info with { BaseOffset = first.NextOffset + (seed % 5 / 4), NextOffset = first.NextOffset + 9 } };
            var manifest = samples.Next<RemoteManifest>() with { Segments = [first, second], Key = new byte[seed % 7 == 0 ? 3 : 32] };
            var partition = PartitionStateCodec.Encode(new(9, 9, 0, 0, new()) { Remote = manifest });
            Compare("Partitions.PartitionStateCodec", "Decode", partition, static bytes => PartitionStateCodec.Encode(PartitionStateCodec.Decode(bytes)));

            var table = new TransactionTable();
            table.Ids["a"] = samples.Next<TransactionState>() with { Id = "a" };
            Compare("Transactions.TransactionCodec", "DecodeTable", TransactionCodec.Encode(table), static bytes => TransactionCodec.Encode(TransactionCodec.DecodeTable(bytes)));

            var groups = new GroupTable();
            var limits = new GroupLimits(99, 99, 99, 1 << 30);
            var member = samples.Next<Broker.State.Groups.MemberInfo>() with { Id = "m", InstanceId = "" };
            member = member.Kafka is Broker.State.Groups.Kafka.ClassicMember { Protocols.IsEmpty: true } ? member with { Kafka = null } : member;
            groups.Apply(1, member.Kafka is null ? new JoinCommand("g", member, 1, limits) : new Broker.State.Groups.Kafka.KafkaJoinCommand("g", member, true, 1, limits));
            groups.Apply(2, new Broker.State.Groups.Kafka.PhaseTimeoutCommand("g", 1, 2));
            groups.Apply(3, new Broker.State.Groups.Kafka.SyncCommand("g", new("m", "", 1), 1 << 30, [("m", samples.Next<Broker.State.Groups.Kafka.ClassicAssignment>())]));
            groups.Apply(4, new GroupParticipantCommand(new(new(1, 1), 1, null)));
            groups.Apply(5, new CommitCommand("h", "", 1, limits, [samples.Next<CommittedOffset>() with { Partition = 1 }]) { Transaction = new(1, 1) });
            Compare("Groups.GroupTableCodec", "Decode", GroupTableCodec.Encode(groups), static bytes => GroupTableCodec.Encode(GroupTableCodec.Decode(bytes)));
        }

        static void Compare(string codec, string decode, ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> recode)
        {
            var old = Try(() => Encoded(Call(codec, "Encode", Call(codec, decode, bytes))));
            Assert.Equal(old, Try(() => recode(bytes).ToArray()));
            Assert.True(old is null ? codec.StartsWith('P') : old.AsSpan().SequenceEqual(bytes.Span));
        }
    }

    private static string Form(object value, byte[] bytes) => value switch
    {
        TransactionCommand command => $"{command.Verb}",
        GroupCommand { Transaction: not null } and (CommitCommand or Broker.State.Groups.Kafka.KafkaCommitCommand) => "Staged",
        JoinCommand join => join.Member.Kafka?.GetType().Name ?? "Native",
        Broker.State.Groups.Kafka.KafkaJoinCommand join => join.Member.Kafka?.GetType().Name ?? "Native",
        CommitCommand commit => commit.Offsets.Any(static offset => offset.LeaderEpoch < 0) ? "NoLeaderEpoch" : "Other",
        Broker.State.Groups.Kafka.KafkaCommitCommand commit => commit.Offsets.Any(static offset => offset.LeaderEpoch < 0) ? "NoLeaderEpoch" : "Other",
        PlanCommand plan => plan.Topics.Any(static topic => topic.FirstAdded is null) ? "NoFirstAdded" : "Other",
        GroupCommand => "Other",
        _ => $"Fields{bytes[0] & 15}",
    };

    // Each array shortened or extended, and each value replaced.
    private static IEnumerable<object?> Variants(object? node)
    {
        if (node is not object?[] items)
        {
            return Leaves;
        }

        return Enumerable.Range(0, items.Length).Select(length => (object?)items[..length])
            .Concat(Leaves.Select(leaf => (object?)items.Append(leaf).ToArray()))
            .Append(null)
            .Concat(items.SelectMany((item, at) => Variants(item).Select(other => (object?)(object?[])[.. items[..at], other, .. items[(at + 1)..]])));
    }

    private static string Dump(object? value) => WireDump.Of(value, static part => part.GetType().Name switch
    {
        "QueueTable" => new { Ranges = Get(Get(part, "Freed"), "Ranges"), Queues = ((IEnumerable<object>)Get(part, "Queues")).Select(static queue => Get(queue, "Next")) },
        "AppendTimes" => new { TrackedFrom = Get(part, "TrackedFrom"), Marks = Get(part, "Marks") },
        _ => part,
    });

    private static object Get(object owner, string property) => owner.GetType().GetProperty(property)!.GetValue(owner)!;

    private static object? OldDecode(string name, byte[] bytes) => name switch
    {
        "partition-commands" => Call("Partitions.PartitionCommandCodec", "Decode", new ReadOnlyMemory<byte>(bytes), null),
        "queue-changes" => OldDecode("partition-commands", [.. QueuePrefix, .. bytes]) is { } command ? ((IEnumerable<object>)Get(command, "Changes")).Single() : null,
        "group-commands" => Call("Groups.GroupCommandCodec", "Decode", new ReadOnlyMemory<byte>(bytes), null),
        _ => Try(() => Call("Transactions.TransactionCodec", "DecodeCommand", new ReadOnlyMemory<byte>(bytes))),
    };

    private static byte[] OldEncode(string name, object value)
    {
        if (name == "queue-changes")
        {
            var changes = Array.CreateInstance(value.GetType(), 1);
            changes.SetValue(value, 0);
            return OldEncode("", Activator.CreateInstance(OldType("Queues.QueueCommand"), 0L, changes)!)[QueuePrefix.Length..];
        }

        if (value.GetType().GetMethod("Encode") is { } own)
        {
            return Encoded(own.Invoke(value, null));
        }

        string[] codecs =
        [
            "Partitions.PartitionCommandCodec", "Queues.QueueCommandCodec", "Retention.RetentionCodec", "Tiering.TieringCodec",
            "Tiering.DataKeyCodec", "MessageIds.MessageIdClockCodec", "Groups.GroupCommandCodec", "Transactions.TransactionCodec",
        ];
        return value.GetType().Name == "TrackEmptyCommand"
            ? [0x91, (byte)(int)value.GetType().GetField("Kind")!.GetValue(null)!]
            : Encoded(Call(codecs.First(codec => Find(codec, "Encode", value) is not null), "Encode", value));
    }

    private static byte[] Encoded(object? bytes) => ((ReadOnlyMemory<byte>)bytes!).ToArray();

    private static Type OldType(string name) => Old.Value.GetType($"ClusterLog.Broker.State.{name}", throwOnError: true)!;

    private static MethodInfo? Find(string codec, string method, object? first) => OldType(codec).GetMethods()
        .FirstOrDefault(one => one.Name == method && one.GetParameters()[0].ParameterType is var type && (type.GetElementType() ?? type).IsInstanceOfType(first));

    private static object? Call(string codec, string method, params object?[] arguments) =>
        Find(codec, method, arguments[0])!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null);

    private static T? Try<T>(Func<T?> call)
    {
        try
        {
            return call();
        }
        catch (Exception exception) when (exception is InvalidDataException or ArgumentOutOfRangeException)
        {
            return default;
        }
    }

    private sealed class OldBuild : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name!.StartsWith("ClusterLog.", StringComparison.Ordinal)
            ? LoadFromAssemblyPath(Path.Combine(Folder!, $"{assemblyName.Name}.dll"))
            : null;
    }
}
