using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace ClusterLog.ObjectStorage;

/// <summary>Writes one object: in a single request, or as a multipart upload once it has a second part.</summary>
internal sealed class S3Upload(S3ObjectStore store, string bucket, string prefix, string key) : IUpload
{
    private readonly List<PartETag> _parts = [];

    /// <summary>The id of the multipart upload; null if none has begun.</summary>
    public string? Id { get; private set; }

    private ServerSideEncryptionMethod? EncryptionMethod =>
        store.Encryption is { Algorithm: var algorithm } ? ServerSideEncryptionMethod.FindValue(algorithm) : null;

    public async Task PutPartAsync(byte[] buffer, int length, CancellationToken cancellationToken)
    {
        if (Id is null)
        {
            var begin = new InitiateMultipartUploadRequest
            {
                BucketName = bucket,
                Key = prefix + key,
                ServerSideEncryptionMethod = EncryptionMethod,
                ServerSideEncryptionKeyManagementServiceKeyId = store.Encryption?.KmsKeyId,
            };
            var begun = await CallAsync(
                (s3, token) => s3.InitiateMultipartUploadAsync(begin, token), cancellationToken);
            Id = begun.UploadId;
        }

        var number = _parts.Count + 1;
        var request = new UploadPartRequest
        {
            BucketName = bucket,
            Key = prefix + key,
            UploadId = Id,
            PartNumber = number,
            InputStream = new MemoryStream(buffer, 0, length),
            MD5Digest = DigestOf(buffer.AsSpan(0, length)),
            UseChunkEncoding = false,
        };
        var response = await CallAsync((s3, token) => s3.UploadPartAsync(request, token), cancellationToken);
        _parts.Add(new PartETag(number, response.ETag));
    }

    public async Task FinishAsync(byte[] buffer, int length, CancellationToken cancellationToken)
    {
        if (Id is null)
        {
            var request = new PutObjectRequest
            {
                BucketName = bucket,
                Key = prefix + key,
                InputStream = new MemoryStream(buffer, 0, length),
                MD5Digest = DigestOf(buffer.AsSpan(0, length)),
                UseChunkEncoding = false,
                ServerSideEncryptionMethod = EncryptionMethod,
                ServerSideEncryptionKeyManagementServiceKeyId = store.Encryption?.KmsKeyId,
            };
            await CallAsync((s3, token) => s3.PutObjectAsync(request, token), cancellationToken);
            return;
        }

        await PutPartAsync(buffer, length, cancellationToken);
        var complete = new CompleteMultipartUploadRequest
        {
            BucketName = bucket,
            Key = prefix + key,
            UploadId = Id,
            PartETags = _parts,
        };
        await CallAsync((s3, token) => s3.CompleteMultipartUploadAsync(complete, token), cancellationToken);
    }

    // Object Lock requires a checksum on each upload. Directory buckets support neither Object Lock nor this header.
    [SuppressMessage("Security", "CA5351", Justification = "Content-MD5 only detects corruption in transit.")]
    private string? DigestOf(ReadOnlySpan<byte> content) =>
        bucket.EndsWith("--x-s3", StringComparison.Ordinal) ? null : Convert.ToBase64String(MD5.HashData(content));

    private Task<T> CallAsync<T>(
        Func<AmazonS3Client, CancellationToken, Task<T>> call, CancellationToken cancellationToken) =>
        store.CallAsync("s3:PutObject", key, call, cancellationToken);
}
