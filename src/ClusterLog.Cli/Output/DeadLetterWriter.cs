using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Output;

/// <summary>A dead letter as a line: where its original stands, how often it has failed, why, and its value.</summary>
internal sealed class DeadLetterWriter(OutputBuffer output, NameTranslator? names = null) : IRecordWriter
{
    /// <inheritdoc/>
    public void Write(in ConsumedRecord record)
    {
        var original = DeadLetterText.Position(record);
        original = names?.Show(original) ?? original;
        var reason = DeadLetterText.Header(record, "reason");
        output.Write(Encoding.UTF8.GetBytes($"{original}\t{DeadLetterText.Failures(record)}\t{reason}\t"));
        if (record.Value is { } value)
        {
            output.Write(value.Span);
        }

        output.Write((byte)'\n');
    }

    /// <summary>It holds nothing; the buffer is the caller's.</summary>
    public void Dispose()
    {
    }
}
