using ClusterLog.Client.Groups;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting;

/// <summary>Copies a group's failed records to GROUP.dead, which it creates when needed. Thread safe.</summary>
internal sealed class GroupDeadLetters(IServiceProvider services, string? key, string group)
{
    private readonly string _topic = TopicName.IsValid(group + RedriveSubscription.TopicSuffix)
        ? group + RedriveSubscription.TopicSuffix
        : throw new InvalidOperationException(
            $"'{group}.dead' is no valid topic name. Rename the group, or set OnFailed.");

    /// <summary>Retries until it succeeds: giving up would lose the record or stop the host.</summary>
    public async Task SendAsync(FailedRecord failed, CancellationToken cancellationToken)
    {
        var client = ClusterLogServices.Resolve<ClusterLogClient>(services, key);
        var logger = services.GetRequiredService<ILogger<HandlerService>>();
        var sender = new LetterSender(ClusterLogServices.Resolve<Producer>(services, key), _topic, failed);
        var isMissing = false;
        for (var failures = 0; ; failures++)
        {
            try
            {
                if (isMissing)
                {
                    await client.Admin.CreateTopicAsync(_topic, partitions: 1, cancellationToken: cancellationToken)
                        .ConfigureAwait(false);
                }

                await sender.SendAsync(cancellationToken).ConfigureAwait(false);
                var printable = FailureText.Printable(failed.Error);
                HostingLog.DeadLettered(logger, printable, failed.Record.Offset, failed.Record.Partition, _topic);
                return;
            }
            catch (ClusterLogException error)
            {
                // Creating the topic, or losing the race for that, is the normal case.
                isMissing = error.Code == ErrorCode.UnknownTopic;
                if (!isMissing && error.Code != ErrorCode.TopicAlreadyExists && int.IsPow2(failures + 1))
                {
                    HostingLog.LetterDelayed(logger, failed.Record.Partition, _topic, error.Message);
                }

                await client.Access.Backoff.DelayAsync(failures + 1, default, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
