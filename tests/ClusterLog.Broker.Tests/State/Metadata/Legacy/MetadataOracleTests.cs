using ClusterLog.Broker.State.Metadata;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

/// <summary>Compares the generated codec and gates with the hand-written ones that they replace.</summary>
[Trait("Category", "Sweep")]
public sealed class MetadataOracleTests
{
    [Fact]
    public void OldCodec_MatchesTheGoldenBytes()
    {
        var golden = new GoldenBytes(
            MetadataCommandFormatTests.GoldenPath,
            static command => OldMetadataCommandCodec.Encode((MetadataCommand)command).ToArray(),
            static (type, bytes) => OldMetadataCommandCodec.Decode(bytes, out _))
        {
            Substitute = MetadataCommandSamples.Substitute,
        };
        golden.AssertCurrent(WireSamples.Cases(typeof(MetadataCommand)), MetadataCommandSamples.Create(1));
    }

    [Fact]
    public void NewCodec_OnSamplesAndMutations_AgreesWithTheOldOne()
    {
        var (samples, accepted) = (MetadataCommandSamples.Create(49), 0);
        for (var round = 0; round < 6000; round++)
        {
            var command = samples.Next<MetadataCommand>();
            if (command is CreateTopicCommand create && round % 2 == 0)
            {
                string[] names = [InternalTopics.Audit, InternalTopics.Transactions, "other"];
                var config = create.Config with { IsRestoring = samples.Random.Next(4) == 0 };
                command = create with { CreationId = InternalTopics.CreationId, Name = names[round % 3], Config = config };
            }

            var bytes = OldMetadataCommandCodec.Encode(command).ToArray();
            Assert.Equal(bytes, MetadataCommandCodec.Encode(command).ToArray());
            Assert.Equal(OldFeatureGate.Needed(command).Level, FeatureGate.Needed(command).Level);
            Assert.True(Compare(bytes));
            byte[] guard = [0x94, 60, 0xa1, 0x61, 0xc4, 16, .. samples.Next<Guid>().ToByteArray()];
            byte[][] variants =
            [
                [0x92, 125, .. bytes], [.. guard, .. bytes], [0x92, 125, .. guard, .. bytes],
                [(byte)(bytes[0] + 2), .. bytes[1..], 1, 2], [bytes[0], (byte)(round % 128), .. bytes[2..]],
                [0x90, .. bytes[1..]], .. samples.Mutations(bytes, 32),
            ];
            accepted += variants.Count(Compare);
        }

        Assert.InRange(accepted, 20_000, 200_000);
    }

    private static bool Compare(byte[] bytes)
    {
        var (old, now) = (OldMetadataCommandCodec.Decode(bytes, out _), MetadataCommandCodec.Decode(bytes, out _));
        var hex = Convert.ToHexString(bytes);

        // The old reader took a field appended to an envelope for an optional field of the command inside it.
        if ((now ?? old) is RegisterBrokerCommand or CreateTopicCommand or AssignReplicasCommand
            && bytes is [> 0x92, 125, ..] or [> 0x94, 60, ..] or [0x92, 125, > 0x94, 60, ..])
        {
            return false;
        }

        Assert.Equal(hex + Dump(old), hex + Dump(now));
        Assert.Equal(
            (OldMetadataCommandCodec.IsOfALaterVersion(bytes, out var oldKind), oldKind),
            (MetadataCommandCodec.IsOfALaterVersion(bytes, out var kind), kind));
        if (old is not null)
        {
            Assert.Equal((hex, OldFeatureGate.Needed(old).Level), (hex, FeatureGate.Needed(now!).Level));
        }

        return old is not null;
    }

    private static string Dump(MetadataCommand? command) => WireDump.Of(command, MetadataCommandSamples.Substitute);
}
