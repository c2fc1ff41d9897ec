using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Generators.Tests.Commands;

internal interface ISampleCommand;

[CommandFamily(typeof(ISampleCommand), "a sample command")]
internal static partial class SampleCodec
{
    [Command(9)]
    private static Move ReadReset(ref WireReader reader, int count)
    {
        WireArray.SkipFields(ref reader, count);
        return new(0);
    }

    private static bool TryWrite(ref WireWriter writer, ISampleCommand command)
    {
        if (command is Move { Distance: 0 })
        {
            WriteHeader(ref writer, 9, 0);
        }

        return command is Move { Distance: 0 };
    }
}

[Command(0, Exact = true)]
internal readonly partial record struct Halt : ISampleCommand;

[Command(1, Level = 2, Feature = "moving")]
[Command(2, When = nameof(IsFast), Level = 3, Feature = "moving fast")]
internal sealed partial record Move(int Distance) : ISampleCommand
{
    [WireIgnore]
    public bool IsFast { get; init; }
}

/// <summary>Has a hand-written layout: its value is negated on the wire.</summary>
[Command(3)]
internal sealed record Turn(int Degrees) : ISampleCommand
{
    public static Turn ReadFields(ref WireReader reader, int count) => new(count > 0 ? -reader.ReadInt32() : 0);

    public int CountFields() => Degrees == 0 ? 0 : 1;

    public void WriteFields(ref WireWriter writer)
    {
        if (Degrees != 0)
        {
            writer.Write(-Degrees);
        }
    }
}
