using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Contract;

namespace ClusterLog.Gateways.Tests.Redis;

/// <summary>
/// A Redis client that shows replies as text with their types, such as <c>[a :1 +OK -ERR nil %[key value]]</c>. Each
/// character stands for one byte.
/// </summary>
internal sealed class RespClient(Stream stream) : IDisposable
{
    private readonly StreamReader _reader = new(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
    private readonly CancellationTokenSource _timeout = new(2 * ContractUser.Patience);

    /// <summary>Connects with TLS, and logs in unless told not to.</summary>
    public static async Task<RespClient> ConnectAsync(ContractUser user, int broker = 1, bool logsIn = true)
    {
        var tls = new SslStream(await OpenAsync(user.Cluster, broker), leaveInnerStreamOpen: false, user.IsTrusted);
        await tls.AuthenticateAsClientAsync(new() { TargetHost = GatewayCluster.Host }, user.Token);
        var client = new RespClient(tls);
        if (logsIn)
        {
            Assert.Equal("+OK", await client.CallAsync("AUTH", user.Name, user.Credentials.Password!));
        }

        return client;
    }

    public static async Task<Stream> OpenAsync(GatewayCluster cluster, int broker = 1)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(GatewayCluster.Host, cluster.Brokers[broker - 1].Options.Redis.Listen!.Port);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public static string Encode(params string[] words) =>
        $"*{words.Length}\r\n" + string.Concat(words.Select(static word => $"${word.Length}\r\n{word}\r\n"));

    public async Task<string> CallAsync(params string[] words)
    {
        await SendAsync(Encode(words));
        return await ReadAsync();
    }

    /// <summary>Sends commands whose words are separated by spaces, in one write, and reads all replies.</summary>
    public async Task<List<string>> PipeAsync(params IEnumerable<string> commands)
    {
        var encoded = commands.Select(static command => Encode(command.Split(' '))).ToList();
        await SendAsync(string.Concat(encoded));
        List<string> replies = [];
        while (replies.Count < encoded.Count)
        {
            replies.Add(await ReadAsync());
        }

        return replies;
    }

    public async Task<string> RunAsync(string command) => (await PipeAsync(command))[0];

    public async Task SendAsync(string bytes) =>
        await stream.WriteAsync(Encoding.Latin1.GetBytes(bytes), _timeout.Token);

    /// <summary>The next reply, or "closed".</summary>
    public async Task<string> ReadAsync()
    {
        if (await _reader.ReadLineAsync(_timeout.Token) is not { } line)
        {
            return "closed";
        }

        if (line[0] is '+' or '-' or ':')
        {
            return line;
        }

        var count = line == "_" ? -1 : int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture);
        if (count < 0)
        {
            return "nil";
        }

        if (line[0] is '$' or '=')
        {
            var text = new char[count + 2];
            await _reader.ReadBlockAsync(text, _timeout.Token);
            return new(text, 0, count);
        }

        List<string> items = [];
        while (items.Count < (line[0] == '%' ? 2 * count : count))
        {
            items.Add(await ReadAsync());
        }

        return $"{line[..1].Trim('*')}[{string.Join(' ', items)}]";
    }

    public void Dispose()
    {
        _reader.Dispose();
        _timeout.Dispose();
    }
}
