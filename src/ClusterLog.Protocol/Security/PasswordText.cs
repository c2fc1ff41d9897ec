using System.Text;

namespace ClusterLog.Protocol.Security;

/// <summary>Reads a password from a file or a pipe. Errors never quote the content.</summary>
internal static class PasswordText
{
    public const int LengthMax = 1024;

    /// <summary>Reads one line of UTF-8, or of the encoding that a byte order mark names. Line ends are dropped.</summary>
    /// <exception cref="IOException">The input is not one line of text.</exception>
    public static async Task<string> ReadAsync(Stream input, string source, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(input, Encoding.UTF8, leaveOpen: true);
        var buffer = new char[2 * LengthMax];
        var length = await reader.ReadBlockAsync(buffer, cancellationToken).ConfigureAwait(false);
        var password = new string(buffer, 0, length).Trim('\r', '\n');
        return length == buffer.Length || password.Length > LengthMax || password.Length == 0 || password != password.Trim()
            || password.Any(static c => char.IsControl(c) || c == '\uFFFD')
            ? throw new IOException($"The password in {source} must be one line of UTF-8 text with 1 to {LengthMax} characters and no space at either end.")
            : password;
    }
}
