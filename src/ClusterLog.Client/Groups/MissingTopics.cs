using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Warns of topics that a consumer names and that do not exist, once, when it begins: it waits for them, and whoever has misspelt one
/// would wait for ever without knowing why.
/// </summary>
internal sealed class MissingTopics(ClusterAccess access, GroupConsumerOptions options)
{
    // A topic that was just created may not have reached every broker. With the default pauses that takes about a second.
    private const int AnswersMax = 6;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var topic in await FindAsync(cancellationToken).ConfigureAwait(false))
            {
                GroupsLog.TopicMissing(access.Logger, options.Group, topic);
            }
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The consumer has ended, or nobody can tell: then whoever reads hears why.
        }
    }

    private async Task<string[]> FindAsync(CancellationToken cancellationToken)
    {
        string[] missing = [.. options.Topics.Distinct(StringComparer.Ordinal)];
        for (var answers = 1; missing.Length > 0; answers++)
        {
            var request = new MetadataRequest(missing);
            var response = await access.RetryAsync(
                token => access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(request, token), cancellationToken).ConfigureAwait(false);
            missing = [.. response.Topics.Where(static topic => topic.Error == ErrorCode.UnknownTopic).Select(static topic => topic.Name)];
            if (answers == AnswersMax)
            {
                break;
            }

            if (missing.Length > 0)
            {
                await access.Backoff.DelayAsync(answers, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            }
        }

        return missing;
    }
}
