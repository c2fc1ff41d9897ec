using System.Text;

namespace ClusterLog.Cli.Terminal;

/// <summary>Reads a line from the terminal without echo.</summary>
internal static class HiddenInput
{
    /// <summary>Returns an empty string after Ctrl+D. The read blocks its thread, so cancellation only ends the wait.</summary>
    public static async Task<string> AskAsync(TextWriter error, string prompt, CancellationToken cancellationToken)
    {
        await error.WriteAsync(prompt);
        var line = await Task.Run(ReadLine, cancellationToken).WaitAsync(cancellationToken);
        await error.WriteLineAsync();
        return line;
    }

    private static string ReadLine()
    {
        var line = new StringBuilder();
        while (true)
        {
            switch (Console.ReadKey(intercept: true))
            {
                case { Key: ConsoleKey.Enter }:
                    return line.ToString();
                case { KeyChar: '\u0004' }:
                    return string.Empty;
                case { KeyChar: '\u0015' }: // Ctrl+U
                    line.Clear();
                    break;
                case { Key: ConsoleKey.Backspace } when line.Length > 0:
                    line.Length -= char.IsLowSurrogate(line[^1]) ? 2 : 1;
                    break;
                case var key when !char.IsControl(key.KeyChar):
                    line.Append(key.KeyChar);
                    break;
            }
        }
    }
}
