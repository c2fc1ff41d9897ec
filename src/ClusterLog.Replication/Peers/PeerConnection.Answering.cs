namespace ClusterLog.Replication.Peers;

/// <content>The peer's requests in work.</content>
internal sealed partial class PeerConnection
{
    private readonly Lock _answersLock = new();
    private readonly Dictionary<long, Task> _answers = [];
    private long _lastAnswer;

    private void Answer(PeerRequest request)
    {
        var max = _mesh.Options.RequestsInFlightMax;
        lock (_answersLock)
        {
            if (_answers.Count < max)
            {
                var key = ++_lastAnswer;
                _answers.Add(key, Task.Run(() => AnswerAsync(key, request)));
                return;
            }
        }

        TrySendControl(new PeerResponse(
            request.CorrelationId, $"too many requests are in progress (limit {max})", default));
    }

    private async Task AnswerAsync(long key, PeerRequest request)
    {
        try
        {
            var body = await _mesh.Events.OnRequestAsync(Peer, request.Body, _ending.Token);
            Respond(new PeerResponse(request.CorrelationId, null, body));
        }
        catch (Exception e)
        {
            // Whatever went wrong, the asker is told; it must not wait for its timeout.
            Respond(new PeerResponse(request.CorrelationId, e.Message, default));
        }
        finally
        {
            lock (_answersLock)
            {
                _answers.Remove(key);
            }
        }
    }

    private void Respond(PeerResponse response)
    {
        if (!Fits(response))
        {
            var error = $"the response of {response.Body.Length} bytes exceeds the maximum frame size";
            response = response with { Error = error, Body = default };
        }

        // Without room, or connection, the asker's timeout or the connection's end tells it.
        TrySendControl(response);
    }

    private async Task FinishAnswersAsync()
    {
        Task[] answers;
        lock (_answersLock)
        {
            answers = [.. _answers.Values];
        }

        await Task.WhenAll(answers);
    }
}
