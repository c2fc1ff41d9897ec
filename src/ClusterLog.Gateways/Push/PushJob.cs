using ClusterLog.Client;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Messages;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;

namespace ClusterLog.Gateways.Push;

/// <summary>A worker whose handler is an HTTP endpoint. Backoff, dead letters and key order are therefore the subscription's own.</summary>
internal sealed class PushJob(PushDestinations destinations, ILocalBroker broker, PubSubNames names, TimeProvider time)
    : IBackgroundJob
{
    public string Kind => PushTarget.Kind;

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var subscription = entry.Key.Resource;
        if (PushTarget.Decode(entry.Value) is not { } target || broker.Catalog.Find(PushTarget.SecretKeyOf(subscription)) is not { } secret)
        {
            throw new InvalidDataException("The push target is malformed or has no signing secret.");
        }

        using var http = new HttpClient(destinations.CreateHandler()) { Timeout = TimeSpan.FromMilliseconds(target.TimeoutMs) };
        var options = new WorkerOptions { Workers = target.Concurrency, InFlightMax = 4 * target.Concurrency, StopTimeout = TimeSpan.FromMilliseconds(500) };
        var failures = new PushFailureLog(entry, broker, time);
        var fence = new PushFence(entry, broker, time);
        try
        {
            await lease.Client.WorkAsync(subscription, DeliverAsync, options, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // The error itself can name resources that the subscription's other users may not describe.
            await failures.RecordAsync("The owner may no longer read the subscription.", cancellationToken);
            throw;
        }

        async Task DeliverAsync(LeasedRecord leased, CancellationToken token)
        {
            await fence.PassAsync(leased, token);
            try
            {
                await PostAsync(http, entry, target, secret, leased, token);
            }
            catch (Exception error) when (!token.IsCancellationRequested)
            {
                await failures.RecordAsync(error.Message, token);
                throw;
            }
        }
    }

    private async Task PostAsync(
        HttpClient http,
        CatalogEntry entry,
        PushTarget target,
        CatalogEntry secret,
        LeasedRecord leased,
        CancellationToken token)
    {
        var subscription = entry.Key.Resource;
        var lineage = await broker.GetLineageAsync(leased.Record.Topic, token)
            ?? TopicLineage.StartingAt(leased.Record.TopicId, broker.WasRecovered);
        var id = PushRequest.IdOf(leased.Record, lineage);
        var google = target.Format == PushFormat.Raw ? null : new PubSubPush(subscription, names, broker, lineage);
        using var request = PushRequest.Create(
            subscription, target, secret.Value.Span, google?.Wrap(leased, target.Format) ?? leased, id,
            time.GetUtcNow());
        if (target.Format == PushFormat.PubSubHeaders)
        {
            google!.AddHeaders(request, leased.Record);
        }

        try
        {
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, token);
            if (!response.IsSuccessStatusCode)
            {
                throw new HttpRequestException($"The endpoint answered {(int)response.StatusCode}.");
            }
        }
        catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.InvalidResponse)
        {
            // The original message quotes the response, and failure reasons are visible to the subscription's users.
            throw new HttpRequestException("The endpoint's answer is not HTTP.");
        }
    }
}
