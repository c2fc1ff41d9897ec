using ClusterLog.Aws.Wire;
using ClusterLog.Client;

namespace ClusterLog.Aws.Messages;

/// <summary>The entries of a batch request, which succeed or fail one by one.</summary>
internal sealed class Batch
{
    public const int EntriesMax = 10;

    private readonly bool _isSns;

    public Batch(AwsRequest request)
    {
        _isSns = request.IsSns;
        Entries = request.Input[_isSns ? "PublishBatchRequestEntries" : "Entries"].Items();
        if (Entries.Count is 0 or > EntriesMax)
        {
            throw Entries.Count == 0 ? new AwsException("EmptyBatchRequest", $"There should be at least one {request.Action}RequestEntry in the request.") : new(
                "TooManyEntriesInBatchRequest",
                _isSns ? "The batch request contains more entries than permissible." : $"Maximum number of entries per request are {EntriesMax}. You have sent {Entries.Count}.");
        }

        HashSet<string> ids = [];
        foreach (var id in Entries.Select(static entry => entry["Id"].Text ?? ""))
        {
            if (!MessageText.IsName(id, 80))
            {
                throw new AwsException("InvalidBatchEntryId", "A batch entry id can only contain alphanumeric characters, hyphens and underscores. It can be at most 80 letters long.");
            }

            if (!ids.Add(id))
            {
                throw new AwsException("BatchEntryIdsNotDistinct", _isSns ? "Two or more batch entries in the request have the same Id." : $"Id {id} repeated.");
            }
        }
    }

    public List<Parameters> Entries { get; }

    public static void CheckBytes(int bytes, int bytesMax)
    {
        if (bytes > bytesMax)
        {
            throw new AwsException("BatchRequestTooLong", $"Batch requests cannot be longer than {bytesMax} bytes. You have sent {bytes} bytes.");
        }
    }

    /// <summary>Reads each entry, passes the valid ones to <paramref name="start"/> in order, and awaits the task that it returns for each.</summary>
    public async Task<Reply?> RunAsync<T>(Func<Parameters, T> read, Func<List<T>, Task<List<Task<Reply>>>> start)
    {
        List<Reply> successful = [], failed = [];
        List<(Parameters Entry, T Value)> valid = [];
        foreach (var entry in Entries)
        {
            try
            {
                valid.Add((entry, read(entry)));
            }
            catch (AwsException error)
            {
                failed.Add(Failure(entry, error));
            }
        }

        foreach (var ((entry, _), task) in valid.Zip(await start(valid.ConvertAll(static one => one.Value))))
        {
            try
            {
                successful.Add(await task);
                successful[^1]["Id"] = entry["Id"].Text;
            }
            catch (Exception error) when (error is AwsException or ClusterLogException)
            {
                failed.Add(Failure(entry, error as AwsException ?? AwsException.From((ClusterLogException)error)));
            }
        }

        return new() { ["Successful"] = successful, ["Failed"] = failed };
    }

    private Reply Failure(Parameters entry, AwsException error) =>
        new() { ["Id"] = entry["Id"].Text, ["SenderFault"] = error.Status < 500 && error.Type != "RequestThrottled", ["Code"] = error.Code(_isSns), ["Message"] = error.Text };
}
