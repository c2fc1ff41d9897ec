using System.Text.Json;
using ClusterLog.Broker.Services;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Server.Hosting;

/// <summary>Adapts the broker's peer connections to the gateways.</summary>
internal sealed class LocalPeers(GatewayQuestions questions) : IGatewayPeers
{
    public IEnumerable<int> Brokers => questions.Brokers;

    public void Serve<TQuestion, TAnswer>(string subject, Func<TQuestion, TAnswer> answer) => questions.Serve(
        subject,
        question => Task.FromResult(
            JsonSerializer.SerializeToUtf8Bytes(answer(JsonSerializer.Deserialize<TQuestion>(question.Span)!))));

    public async Task<TAnswer?> AskAsync<TAnswer>(
        int broker, string subject, object question, CancellationToken cancellationToken)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(question);
        var answer = await questions.AskAsync(broker, subject, body, cancellationToken);
        return answer.IsEmpty ? default : JsonSerializer.Deserialize<TAnswer>(answer.Span);
    }
}
