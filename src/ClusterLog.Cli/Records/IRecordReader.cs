using ClusterLog.Client;

namespace ClusterLog.Cli.Records;

/// <summary>Turns the input of `produce` into records. Bad input throws <see cref="FormatException"/>.</summary>
internal interface IRecordReader
{
    /// <summary>The line, counted from 1, of the latest record or error.</summary>
    long Line { get; }

    /// <summary>The Protobuf messages that the input names for the latest record's key and value.</summary>
    (string? Key, string? Value) Messages => default;

    /// <summary>Reads the next buffered record, which is valid until the next <see cref="FillAsync"/>.</summary>
    /// <param name="record">The record.</param>
    /// <param name="bytes">Its size for the summary.</param>
    /// <returns>False when more input is needed.</returns>
    bool TryRead(out ProducerRecord record, out int bytes);

    /// <summary>Buffers more input; false at its end.</summary>
    ValueTask<bool> FillAsync(CancellationToken cancellationToken);
}
