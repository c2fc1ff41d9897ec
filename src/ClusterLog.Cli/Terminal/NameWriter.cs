using System.Text;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Cli.Terminal;

/// <summary>Standard error, with queues under their given names. A name must not be split over two writes.</summary>
internal sealed class NameWriter(TextWriter target, NameTranslator names) : TextWriter
{
    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => target.Write(value);

    public override void Write(string? value) => target.Write(names.Show(value ?? ""));

    public override void WriteLine(string? value) => target.WriteLine(names.Show(value ?? ""));

    public override Task WriteAsync(string? value) => target.WriteAsync(names.Show(value ?? ""));

    public override Task WriteAsync(ReadOnlyMemory<char> buffer, CancellationToken cancellationToken = default) =>
        target.WriteAsync(names.Show(buffer.ToString()).AsMemory(), cancellationToken);

    public override Task WriteLineAsync(string? value) => target.WriteLineAsync(names.Show(value ?? ""));

    public override void Flush() => target.Flush();

    public override Task FlushAsync() => target.FlushAsync();
}
