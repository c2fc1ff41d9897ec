using System.Text;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>A dead letter as a line: where its original stands, how often it has failed, why, and its value.</summary>
internal sealed class DeadLetterWriter(OutputBuffer output, NameTranslator? names = null) : IRecordWriter
{
    /// <inheritdoc/>
    public void Write(in ConsumedRecord record)
    {
        var original = $"{Read(record, "topic")}/{Read(record, "partition")}@{Read(record, "offset")}";
        original = names?.Show(original) ?? original;
        output.Write(Encoding.UTF8.GetBytes($"{original}\t{Read(record, "failures")}\t{Read(record, "reason")}\t"));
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

    // A reason may have lines of its own.
    private static string Read(in ConsumedRecord record, string header) =>
        PrintableText.Escape(record.GetHeader("clusterlog.failed." + header)?.ReplaceLineEndings(" ").Replace('\t', ' ') ?? "-");
}
