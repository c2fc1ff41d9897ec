using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One client message of a SASL exchange.</summary>
/// <param name="Mechanism">
/// <c>SCRAM-SHA-256</c>, <c>SCRAM-SHA-512</c>, <c>PLAIN</c>, <c>OAUTHBEARER</c> or <c>EXTERNAL</c> starts an exchange;
/// empty continues it. <c>CLUSTERLOG-TICKET</c> is for <see href="docs/internals/gateways.md">gateways</see>.
/// </param>
/// <param name="Data">The client's message, at most 32 KiB.</param>
[WireRequest<AuthenticateResponse>(37, Quota = ApiQuota.None)]
internal sealed partial record AuthenticateRequest(string Mechanism, ReadOnlySequence<byte> Data);

/// <summary>One server message of a SASL exchange.</summary>
/// <param name="Data">The server's message.</param>
/// <param name="User">Who has logged in; empty while the exchange continues.</param>
/// <param name="LifetimeMs">Time until the login expires; 0 if it does not.</param>
[WireRecord]
internal sealed partial record AuthenticateResponse(ReadOnlySequence<byte> Data, string User, long LifetimeMs);
