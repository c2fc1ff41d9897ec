using System.Globalization;
using System.Security.Cryptography;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Accounts;

/// <summary>
/// Single-use tickets with which this broker's gateways log in to any broker as one user. They exist only in the issuer's memory, and
/// the broker that is shown one asks the issuer, so no stored secret can impersonate users. Thread safe.
/// Without a link to the issuer, it sends the same request to the other brokers, which pass it on.
/// <code>
/// ticket    brokerId.random
/// request   [17, ticket]
/// response  [17, user, credentialVersion, true if routing]      an empty user for an unknown ticket
/// </code>
/// </summary>
internal sealed class LoginTickets(int brokerId, IPeerRequests peers, Func<IEnumerable<int>> brokers, TimeProvider time)
{
    public static readonly PeerCall<TicketRequest, TicketResponse> Call = new(17, ResponseLayout.AfterKind);

    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    /// <summary>Beyond this many unused tickets, the oldest is dropped.</summary>
    private const int TicketsMax = 4096;
    private const int RandomLength = 64;

    private static readonly TimeSpan QuestionTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, (Holder Holder, long IssuedAt)> _unused = [];

    public string Issue(Holder holder)
    {
        var ticket = $"{brokerId}.{RandomNumberGenerator.GetHexString(RandomLength)}";
        lock (_gate)
        {
            if (_unused.Count == TicketsMax)
            {
                _unused.RemoveAt(0);
            }

            _unused.Add(ticket, (holder, time.GetTimestamp()));
        }

        return ticket;
    }

    /// <summary>Null if the ticket is unknown, used or expired.</summary>
    /// <exception cref="PeerUnavailableException">The issuer cannot be asked.</exception>
    public async Task<Holder?> RedeemAsync(string ticket, CancellationToken cancellationToken)
    {
        if (IssuerOf(ticket) is not { } issuer)
        {
            return null;
        }

        try
        {
            return await AskIssuerAsync(issuer, ticket, cancellationToken);
        }
        catch (PeerUnavailableException) when (brokers().Contains(issuer))
        {
            // An older broker calls the tickets of others unknown, so only a holder is a reliable answer.
            return await AskOthersAsync(issuer, ticket, cancellationToken) ?? throw new PeerUnavailableException(
                $"No broker could redeem the ticket that broker {issuer} issued.", outcomeUnknown: true);
        }
    }

    /// <summary>Answers a peer. A request is passed on only to the issuer, so it cannot circle.</summary>
    public async Task<TicketResponse> AnswerAsync(TicketRequest request, CancellationToken cancellationToken) =>
        IssuerOf(request.Ticket) is { } issuer
        && await AskIssuerAsync(issuer, request.Ticket, cancellationToken) is { } holder
            ? new(holder.User, holder.CredentialVersion, holder.IsRouting)
            : new("", 0);

    private static int? IssuerOf(string ticket) =>
        ticket.Split('.', 2) is [{ Length: <= 5 } id, { Length: RandomLength }]
        && ushort.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var issuer)
            ? issuer
            : null;

    private async Task<Holder?> AskIssuerAsync(int issuer, string ticket, CancellationToken cancellationToken) =>
        issuer == brokerId
            ? Take(ticket)
            : HolderOf(await Call.AskAsync(peers, new(issuer), new(ticket), QuestionTimeout, cancellationToken));

    private static Holder? HolderOf(TicketResponse? response) => response is { User.Length: > 0 }
        ? new(response.User, response.CredentialVersion) { IsRouting = response.IsRouting }
        : null;

    // All at once, so that a silent broker delays nothing. The issuer gives the holder to only one of them.
    private async Task<Holder?> AskOthersAsync(int issuer, string ticket, CancellationToken cancellationToken)
    {
        var others = brokers().Where(broker => broker != brokerId && broker != issuer);
        await foreach (var answer in Task.WhenEach(others.Select(TryAskAsync)))
        {
            if (await answer is { } holder)
            {
                return holder;
            }
        }

        return null;

        async Task<Holder?> TryAskAsync(int broker) =>
            HolderOf(await Call.TryAskAsync(peers, new(broker), new(ticket), QuestionTimeout, cancellationToken));
    }

    private Holder? Take(string ticket)
    {
        lock (_gate)
        {
            return _unused.Remove(ticket, out var found) && time.GetElapsedTime(found.IssuedAt) < Lifetime ? found.Holder : null;
        }
    }

    internal sealed record Holder(string User, long CredentialVersion)
    {
        /// <summary>The credential version of an anonymous caller, or of one who has only a token.</summary>
        public const long NoAccount = -1;

        /// <summary>
        /// Whether the connection sends copies along routes. Needs the feature level of the queue model.
        /// </summary>
        public bool IsRouting { get; init; }
    }
}

[WireRecord]
internal sealed partial record TicketRequest(string Ticket) : IPeerMessage<TicketRequest>;

[WireRecord]
internal sealed partial record TicketResponse(
    string User, long CredentialVersion, [WireOptional] bool IsRouting = false) : IPeerMessage<TicketResponse>;
