using System.Net;
using System.Net.Sockets;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>
/// An HTTP endpoint on loopback, to which brokers push a subscription's records. It must stay open until its lane is
/// judged, because an <see cref="HttpListener"/> that closes answers the waiting requests with 200.
/// </summary>
internal static class PushEndpoint
{
    public static async Task ServeAsync(Reader reader, CancellationToken cancellationToken)
    {
        var url = $"http://127.0.0.1:{FindFreePort()}/";
        using var listener = new HttpListener { Prefixes = { url } };
        listener.Start();
        await RegisterAsync(reader, url, cancellationToken);
        while (true)
        {
            var request = await listener.GetContextAsync().WaitAsync(cancellationToken);
            try
            {
                await AnswerAsync(reader, request, cancellationToken);
            }
            catch (Exception error) when (error is IOException or HttpListenerException or ObjectDisposedException)
            {
                // The broker has died, or has given up on the request.
                request.Response.Abort();
            }
        }
    }

    private static async Task RegisterAsync(Reader reader, string url, CancellationToken cancellationToken)
    {
        var lane = reader.Lane;
        while (true)
        {
            string[] arguments = ["push", "set", reader.Name, url];
            var result = await lane.Cli.RunAsync(lane.Site, lane.Ledger, arguments, input: "", cancellationToken);
            if (result.Outcome == Outcome.Ok)
            {
                return;
            }

            if (result.Outcome == Outcome.Failed)
            {
                throw new RefusedException($"{result}");
            }

            await lane.WaitAsync(1_000, cancellationToken);
        }
    }

    private static async Task AnswerAsync(
        Reader reader, HttpListenerContext request, CancellationToken cancellationToken)
    {
        request.Response.StatusCode = (int)HttpStatusCode.InternalServerError;
        using var body = new StreamReader(request.Request.InputStream);
        var text = await body.ReadToEndAsync(cancellationToken);

        // A broker that dies can leave a request unfinished.
        if (text.Length == request.Request.ContentLength64 && reader.Take(text) == Handling.Accept)
        {
            request.Response.StatusCode = (int)HttpStatusCode.NoContent;
        }

        request.Response.Close();
    }

    private static int FindFreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
