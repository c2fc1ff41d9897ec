using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Protocol.Tracking;

/// <summary>Tells callers apart by their addresses.</summary>
internal static class CallerNetwork
{
    /// <summary>The IPv4 address, or the IPv6 address's /64, all of which one host can use.</summary>
    public static IPAddress Of(IPAddress? address)
    {
        if (address?.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return address ?? IPAddress.None;
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new(bytes);
    }
}
