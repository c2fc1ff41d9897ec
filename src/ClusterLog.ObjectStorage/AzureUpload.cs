using Azure.Storage;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace ClusterLog.ObjectStorage;

/// <summary>Writes one block blob: in a single request, or as blocks once it has a second part.</summary>
internal sealed class AzureUpload(AzureObjectStore store, BlockBlobClient blob, string key) : IUpload
{
    private static readonly UploadTransferValidationOptions Checksum = new()
    {
        ChecksumAlgorithm = StorageChecksumAlgorithm.MD5,
    };

    private readonly List<string> _blocks = [];

    public async Task PutPartAsync(byte[] buffer, int length, CancellationToken cancellationToken)
    {
        // All writers of a blob share its uncommitted blocks. With numbered ids, two of them could mix their content.
        var id = Convert.ToBase64String(Guid.NewGuid().ToByteArray());
        var options = new BlockBlobStageBlockOptions { TransferValidation = Checksum };
        using var content = new MemoryStream(buffer, 0, length);
        await CallAsync(token => blob.StageBlockAsync(id, content, options, token), cancellationToken);
        _blocks.Add(id);
    }

    public async Task FinishAsync(byte[] buffer, int length, CancellationToken cancellationToken)
    {
        if (_blocks.Count == 0)
        {
            var options = new BlobUploadOptions { TransferValidation = Checksum };
            using var content = new MemoryStream(buffer, 0, length);
            await CallAsync(token => blob.UploadAsync(content, options, token), cancellationToken);
            return;
        }

        await PutPartAsync(buffer, length, cancellationToken);
        await CallAsync(
            token => blob.CommitBlockListAsync(_blocks, new CommitBlockListOptions(), token), cancellationToken);
    }

    private Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        store.CallAsync(AzureObjectStore.WriterRole, key, call, cancellationToken);
}
