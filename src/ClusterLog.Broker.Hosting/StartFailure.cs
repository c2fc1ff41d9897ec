using System.Net.Sockets;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Storage.Foundation;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Hosting;

/// <summary>What an operator is told when a broker cannot start.</summary>
internal static class StartFailure
{
    /// <summary>The reason in one line; null where it is none that an operator can mend, but a fault of ours.</summary>
    public static string? Describe(Exception error, BrokerOptions options) => error switch
    {
        IOException { InnerException: AddressInUseException } =>
            $"cannot listen {Listener(error.Message, options)}: the address is already in use",
        SocketException => $"an address cannot be used: {OneLine(error.Message)} ({Addresses(options)})",
        DataDirectoryException or IOException or UnauthorizedAccessException => OneLine(error.Message),
        _ => null,
    };

    public static string OneLine(string text) => text.ReplaceLineEndings(" ").Trim();

    private static string Listener(string message, BrokerOptions options) =>
        ListenerList.Of(options)
        .Where(listener => listener.Address is not null && message.Contains($"{listener.Address}:", StringComparison.Ordinal))
        .Select(listener => $"for {listener.For} on {listener.Address}")
        .FirstOrDefault($"on one of its addresses ({Addresses(options)})");

    private static string Addresses(BrokerOptions options) =>
        $"clients {options.ClientListen}, peers {options.PeerListen}, HTTP {options.HttpListen}"
        + (options.Kafka.Listen is { } kafka ? $", Kafka {kafka}" : "")
        + string.Concat(
            GatewayListener.All(options).Where(one => one.IsOn).Select(one => $", {one.Name} {one.Options.Listen}"));
}
