using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// The content store on the agent's local disk. Blobs are read-only files that are checked before each use; a
/// modified one is quarantined and never served.
/// </summary>
/// <remarks>
/// File systems with reflinks (btrfs, XFS) need no hard links. Elsewhere an output is stored and published by hard
/// link, so nothing is stored twice. The file mode stops writes except by root, whose edits are detected. Readers link
/// to <see cref="SharedCopies"/> instead. A blob that reaches the link limit (65,000 on ext4) is copied.
/// </remarks>
internal sealed class DiskContentStore : IContentStore
{
    private const string RunnableSuffix = ".x";

    private readonly TimeProvider _time;
    private readonly string _own;
    private readonly BlobDirectory _blobs;
    private readonly BlobReceiver _receiver;
    private readonly ContentBudget _budget;
    private readonly ContentProtection _protection;
    private readonly FileSharing _sharing = new();
    private readonly Action<Digest>? _verifyOnPin;

    internal DiskContentStore(FabricOptions options, IContentNeeds needs, TimeProvider time, ILogger logger)
    {
        _time = time;
        Folders = new AgentFolders(options.Root);
        _blobs = new BlobDirectory(Folders, time, logger);
        _verifyOnPin = options.Verify == VerifyContent.Always ? _blobs.Verify : null;
        _protection = new ContentProtection(Folders, needs, time);
        _budget = new ContentBudget(options, _blobs, _protection, time, logger);
        _own = FileCalls.RealPath(Folders.Own) ?? Folders.Own;
        _receiver = new BlobReceiver(Folders.Partial, options.StallTimeout, time);
        WriteOrder = new WriteOrder(_sharing, _blobs.Verified);
        Shared = new SharedCopies(Folders, _blobs, _budget, _sharing, time);
        CopiesInputs = FileSharing.IgnoresModes || options.CopyInputs;
        LinksOwnInputs = options.LinkOwnInputs;
    }

    /// <summary>Whether programs share a file only below a read-only mount.</summary>
    internal bool CopiesInputs { get; init; }

    /// <summary>Whether a link may lead to an original that its readers could unlock.</summary>
    internal bool LinksOwnInputs { get; }

    /// <summary>How much of an attempt's inputs is cheap enough to copy for it alone.</summary>
    internal long CheapCopyBytes { get; init; } = 64L << 20;

    internal SharedCopies Shared { get; }

    /// <summary>The directory layout.</summary>
    internal AgentFolders Folders { get; }

    /// <summary>Orders the modification times of files that come from here.</summary>
    internal WriteOrder WriteOrder { get; }

    /// <summary>The results that this agent keeps copies of.</summary>
    internal CopySets Copies => _protection.Copies;

    /// <summary>The number and total size of the stored files.</summary>
    internal ContentUsage Usage => _blobs.Usage;

    /// <summary>Corrupt blobs, which are no longer used but are kept for inspection.</summary>
    internal IReadOnlyList<(Digest Digest, DateTimeOffset Found)> Quarantined => _blobs.Quarantined();

    /// <summary>Starts a pin scope. A blob that is found after being pinned stays until the scope ends.</summary>
    internal ContentPins.Scope BeginPinScope() => _protection.Pins.Begin(_verifyOnPin);

    /// <summary>Protects an uploaded blob from eviction until the log refers to it.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void MarkUpload(Digest digest) => _protection.Uploads.Add(digest);

    /// <summary>The same for content that nothing can make again, which must also survive a power cut.</summary>
    /// <exception cref="SwarmException">The disk is full, or has failed.</exception>
    internal Task KeepUploadAsync(Digest digest)
    {
        MarkUpload(digest);
        return SyncAsync([digest], [_protection.Uploads.PathOf(digest)]);
    }

    /// <summary>Waits until pinned blobs and other files below the root would survive a power cut.</summary>
    /// <exception cref="SwarmException">The disk is full, or has failed.</exception>
    internal Task SyncAsync(IEnumerable<Digest> digests, IEnumerable<string> paths)
    {
        Digest[] blobs = [.. digests.Distinct()];
        Array.ForEach(blobs, _blobs.MarkSynced);
        return DurableFile.SyncAsync([.. blobs.SelectMany(_blobs.PlacesOf).Where(File.Exists), .. paths], Folders.Root);
    }

    /// <summary>Records a set whose blobs are pinned here, after syncing them if it needs that.</summary>
    /// <exception cref="SwarmException">The disk is full, or has failed.</exception>
    internal async Task KeepCopiesAsync(CopySet set)
    {
        if (!set.NeedsSync && !IsSynced(set.List))
        {
            Copies.Add(set);
            return;
        }

        await SyncAsync(CopySets.DigestsOf(set.List, TryOpen), []);
        Copies.Add(set with { NeedsSync = false });
        await SyncAsync([], [Copies.PathOf(set)]);
    }

    /// <inheritdoc cref="BlobDirectory.IsSynced"/>
    internal bool IsSynced(Digest digest) => _blobs.IsSynced(digest);

    /// <summary>Ends the protection of an upload, unless the blob was uploaded again after a time.</summary>
    internal void UnmarkUpload(Digest digest, DateTimeOffset before) => _protection.Uploads.Remove(digest, before);

    /// <summary>Reserves space until the result is disposed of.</summary>
    /// <exception cref="SwarmException">There is no space.</exception>
    internal ValueTask<IDisposable?> ReserveAsync(long sizeBytes, CancellationToken cancellationToken) =>
        _budget.ReserveAsync(sizeBytes, cancellationToken);

    /// <summary>Locks a partial download, which also protects it from cleanup.</summary>
    internal ValueTask<IDisposable> EnterPartialAsync(Digest name, CancellationToken cancellationToken) =>
        _receiver.EnterAsync(name, cancellationToken);

    /// <summary>Deletes intermediate outputs that have no remaining consumers.</summary>
    /// <returns>The number and total size of the deleted files, and whether more will become deletable.</returns>
    internal ValueTask<(int Files, long Bytes, bool IsMoreLeft)> RemoveSpentAsync(
        TimeSpan limit, CancellationToken cancellationToken) => _budget.RemoveSpentAsync(limit, cancellationToken);

    /// <inheritdoc cref="ContentBudget.IsBehind"/>
    internal bool IsDeletionBehind => _budget.IsBehind;

    /// <inheritdoc cref="ContentBudget.RemoveAsync"/>
    internal ValueTask<(long Files, long Bytes)> RemoveAsync(
        IEnumerable<Digest> digests, bool isDryRun, CancellationToken cancellationToken) =>
        _budget.RemoveAsync(digests, isDryRun, cancellationToken);

    /// <summary>The blobs that have not been used since a time.</summary>
    internal IEnumerable<Digest> UnusedSince(DateTimeOffset since) =>
        _blobs.All.Where(blob => blob.UsedTicks < since.UtcTicks).Select(blob => blob.Digest);

    /// <summary>The blobs whose size in bytes meets a condition.</summary>
    internal IEnumerable<Digest> WithSize(Predicate<long> condition) =>
        _blobs.All.Where(blob => condition(blob.SizeBytes)).Select(blob => blob.Digest);

    /// <inheritdoc/>
    public long? SizeOf(Digest digest) => Find(digest)?.Facts.SizeBytes;

    /// <summary>Whether the store has an executable copy of a blob.</summary>
    internal bool IsRunnable(Digest digest) =>
        Find(digest, executable: true)?.Path.EndsWith(RunnableSuffix, StringComparison.Ordinal) == true;

    /// <inheritdoc/>
    public Stream? TryOpen(Digest digest)
    {
        try
        {
            return Find(digest) is { Path: var path }
                ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete)
                : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<Digest> ImportAsync(string path, CancellationToken cancellationToken)
    {
        using ContentPins.Scope pins = BeginPinScope();
        return (await ImportFileAsync(path, pins, cancellationToken)).Digest;
    }

    /// <summary>Imports a blob from memory.</summary>
    internal async ValueTask<Digest> ImportAsync(byte[] content, CancellationToken cancellationToken)
    {
        Digest digest = Digest.Of(content);
        await ReceiveAsync(
            digest,
            content.Length,
            (offset, _) => ValueTask.FromResult<Stream>(new MemoryStream(content[(int)offset..])),
            cancellationToken);
        return digest;
    }

    /// <summary>Stores a small, already verified blob from memory.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask AddSmallAsync(
        Digest digest, ReadOnlyMemory<byte> content, int modeMask, CancellationToken cancellationToken)
    {
        using IDisposable? reservation = await _budget.ReserveAsync(content.Length, cancellationToken);
        await AddAsync(digest, "", place =>
        {
            SmallFile.Create(place, content.Span, ContentModes.Of(executable: false, ~modeMask));
            FileCalls.TrySetWriteTime(place, ContentSeal.LatestTime(WriteWindow.Now(_time), digest, content.Length));
            return ValueTask.CompletedTask;
        });
    }

    /// <summary>Stores and pins the file of some outputs if the log has its content.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal ValueTask AddValueAsync(
        OutputManifest outputs, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        if (outputs is not { Content: { } value, Files: [{ Digest: var digest }] })
        {
            return default;
        }

        pins.Pin(digest);
        return Find(digest) is null ? AddSmallAsync(digest, value, 0, cancellationToken) : default;
    }

    /// <summary>
    /// Imports and pins a file. A file in a workspace stays there, read-only, and shares its data with the store.
    /// </summary>
    internal ValueTask<OutputFile> ImportFileAsync(
        string path, ContentPins.Scope pins, CancellationToken cancellationToken) =>
        ImportFileAsync(path, null, isOutput: false, null, pins, cancellationToken);

    /// <summary>The same for an output, whose status may be known, and whose start may have been hashed.</summary>
    /// <remarks>
    /// It replaces an equal blob that is not in use. That one may be silently corrupt, and is a hard link to an earlier
    /// result, which its user may change. The mask denies readers whom the file's own mode may allow.
    /// </remarks>
    internal ValueTask<OutputFile> ImportOutputAsync(
        string path,
        FileStat? status,
        int modeMask,
        PrefixHash? prefix,
        ContentPins.Scope pins,
        CancellationToken cancellationToken)
    {
        FileStat? facts = (status ?? FileCalls.Stat(path, follow: false)) is { } own
            ? own with { Mode = (ushort)(own.Mode & ~modeMask) } : null;
        return ImportFileAsync(path, facts, isOutput: true, prefix, pins, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask ReceiveAsync(
        Digest digest, Func<long, CancellationToken, ValueTask<Stream>> openAt, CancellationToken cancellationToken) =>
        ReceiveAsync(digest, BlobReceiver.UnknownSize, openAt, cancellationToken);

    /// <summary>Receives a blob of known length. A shorter stream counts as an interrupted transfer.</summary>
    internal ValueTask ReceiveAsync(
        Digest digest,
        long sizeBytes,
        Func<long, CancellationToken, ValueTask<Stream>> openAt,
        CancellationToken cancellationToken) => ReceiveAsync(digest, sizeBytes, openAt, () => 0, cancellationToken);

    /// <summary>The same with the sender's mode mask, which may arrive with the content.</summary>
    internal async ValueTask ReceiveAsync(
        Digest digest,
        long sizeBytes,
        Func<long, CancellationToken, ValueTask<Stream>> openAt,
        Func<int> modeMask,
        CancellationToken cancellationToken)
    {
        using IDisposable gate = await _receiver.EnterAsync(digest, cancellationToken);
        if (Find(digest) is not null)
        {
            await RestrictAsync(digest, modeMask(), cancellationToken);
            return;
        }

        using IDisposable? reservation = await _budget.ReserveAsync(Math.Max(0, sizeBytes), cancellationToken);
        string partial = await _receiver.ReceiveAsync(digest, sizeBytes, openAt, cancellationToken);
        long unreservedBytes = sizeBytes < 0 ? new FileInfo(partial).Length : 0;
        using IDisposable? more = await _budget.ReserveAsync(unreservedBytes, cancellationToken);
        await AddAsync(digest, "", place =>
        {
            File.Move(partial, place, overwrite: true);
            Seal(place, digest, ContentModes.Of(executable: false, ~modeMask()));
            return ValueTask.CompletedTask;
        });

        // The partial file remains if the same blob was added concurrently.
        File.Delete(partial);
    }

    /// <inheritdoc/>
    public ValueTask LinkIntoAsync(Digest digest, string path, bool executable, CancellationToken cancellationToken) =>
        PlaceAsync(digest, path, executable, mayLink: !CopiesInputs, cancellationToken);

    /// <summary>Links a blob. No program may get a writable path to the link.</summary>
    internal ValueTask ShareIntoAsync(
        Digest digest, string path, bool executable, CancellationToken cancellationToken) =>
        PlaceAsync(digest, path, executable, mayLink: true, cancellationToken);

    /// <summary>Makes a private copy of a blob.</summary>
    internal ValueTask CopyIntoAsync(
        Digest digest, string path, bool executable, bool isWritable, CancellationToken cancellationToken)
    {
        (string source, FileStat stored) = Require(digest, executable);
        ushort mode = CopyModeOf(stored, executable, isWritable);
        return PlaceAsync(source, stored, path, mode, mayLink: false, cancellationToken);
    }

    /// <summary>The same in fewer system calls. The copy is not executable, which the umask could prevent.</summary>
    /// <returns>The copy's modification time; null if the blob is not small, and was not copied.</returns>
    internal long? TryCopySmall(Digest digest, string path, bool isWritable)
    {
        (string source, FileStat stored) = Require(digest, executable: false);
        using SmallFile? small = SmallFile.TryRead(source, stored.SizeBytes);
        if (small is null)
        {
            return null;
        }

        SmallFile.Create(path, small.Content, CopyModeOf(stored, executable: false, isWritable), stored.WrittenNanos);
        return stored.WrittenNanos;
    }

    /// <inheritdoc cref="BlobDirectory.Verify"/>
    internal void Verify(Digest digest) => _blobs.Verify(digest);

    /// <summary>Denies more readers a stored blob. Files that are linked to it keep their mode.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask RestrictAsync(Digest digest, int modeMask, CancellationToken cancellationToken)
    {
        int denied = ContentModes.MaskOf(~modeMask);
        if (denied == 0)
        {
            return;
        }

        foreach (bool executable in (bool[])[false, true])
        {
            if (Find(digest, executable) is not (string path, { SizeBytes: > 0 } facts) || (facts.Mode & denied) == 0)
            {
                continue;
            }

            string copy = $"{path}.{Guid.NewGuid():N}";
            try
            {
                await _sharing.CopyAsync(path, copy, cancellationToken);
                Seal(copy, digest, ContentModes.Of(facts.IsExecutable, facts.Mode & ~denied));
                if (IsSynced(digest))
                {
                    DurableFile.Sync(copy);
                }

                File.Move(copy, path, overwrite: true);
            }
            catch (IOException failure)
            {
                throw DiskFailure.Of(failure, path);
            }
            finally
            {
                File.Delete(copy);
            }
        }
    }

    /// <summary>The path of a blob; null if it is not stored.</summary>
    internal string? PathOf(Digest digest, bool executable) => Find(digest, executable)?.Path;

    /// <summary>The file of a blob, which may have the other execute permission.</summary>
    /// <exception cref="SwarmException">It is not stored.</exception>
    internal (string Path, FileStat Facts) Require(Digest digest, bool executable) =>
        Find(digest, executable) ?? throw Gone(digest);

    /// <inheritdoc cref="BlobDirectory.PlacesOf"/>
    internal IEnumerable<string> PlacesOf(Digest digest) => _blobs.PlacesOf(digest);

    /// <inheritdoc cref="BlobDirectory.IsIntact"/>
    internal bool IsIntact(FileStat facts, Digest digest) => _blobs.IsIntact(facts, digest);

    /// <summary>Whether a file is a hard link to an intact blob.</summary>
    internal bool IsLinkTo(FileStat facts, Digest digest) => Find(digest, facts.IsExecutable)?.Facts == facts;

    /// <summary>Stores the empty content if a list has empty folders, so every digest in the list is here.</summary>
    internal async ValueTask EnsureEmptyBlobAsync(
        IEnumerable<OutputFile> files, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        if (files.FirstOrDefault(file => file.IsDirectory) is { } folder)
        {
            pins.Pin(folder.Digest);
            await ImportAsync(Array.Empty<byte>(), cancellationToken);
        }
    }

    /// <summary>Copies a file that its owner may still modify: by reflink if possible.</summary>
    internal ValueTask CopyAsync(string source, string target, CancellationToken cancellationToken) =>
        _sharing.CopyAsync(source, target, cancellationToken);

    /// <inheritdoc cref="FileSharing.LinkAsync"/>
    internal ValueTask<bool> LinkAsync(SharedCopies.Copy copy, string target, CancellationToken cancellationToken) =>
        _sharing.LinkAsync(copy.Path, target, cancellationToken);

    /// <summary>Creates a read-only file with a blob's content: a link if the blob has the right mode.</summary>
    /// <param name="digest">The blob.</param>
    /// <param name="path">The new file.</param>
    /// <param name="executable">Whether it is executable.</param>
    /// <param name="ownMode">The mode that its program gave it; null to go by the blob's.</param>
    /// <param name="cancellationToken">Cancels the copying.</param>
    internal async ValueTask PublishAsync(
        Digest digest, string path, bool executable, int? ownMode, CancellationToken cancellationToken)
    {
        (string source, FileStat stored) = await WithMode(digest, executable, cancellationToken);
        ushort mode = ContentModes.Of(executable, ownMode ?? stored.Mode);
        bool hasMode = (stored.Mode & FileStat.Runnable) == mode;
        await PlaceAsync(source, stored, path, mode, mayLink: hasMode, cancellationToken);
        if (Shared.IsLent(stored.Inode))
        {
            File.Delete(path);
            await PlaceAsync(source, stored, path, mode, mayLink: false, cancellationToken);
        }
    }

    /// <summary>
    /// A hidden temporary name in the same directory, so that the rename works even if that directory is a separate
    /// mount.
    /// </summary>
    internal static string TemporarySiblingOf(string place) =>
        Path.Combine(Path.GetDirectoryName(place)!, $"{AgentFolders.Hidden}-{Guid.NewGuid():N}");

    private (string Path, FileStat Facts)? Find(Digest digest, bool executable = false)
    {
        (string Path, FileStat Facts)? blob = _blobs.Find(digest, executable);
        NoteUse(blob?.Path);
        return blob;
    }

    private void NoteUse(string? path)
    {
        if (path is not null && _budget.IsLimited)
        {
            _blobs.Touch(path);
        }
    }

    private async ValueTask PlaceAsync(
        Digest digest, string path, bool executable, bool mayLink, CancellationToken cancellationToken)
    {
        (string source, FileStat stored) = await WithMode(digest, executable, cancellationToken);
        await PlaceAsync(source, stored, path, ContentModes.Of(executable, stored.Mode), mayLink, cancellationToken);
    }

    private async ValueTask PlaceAsync(
        string source, FileStat stored, string path, ushort mode, bool mayLink, CancellationToken cancellationToken)
    {
        // A running program may have changed the mode, as with 'chmod +x', and resetting it would affect that program.
        if (!mayLink || (stored.Permissions != mode && stored.Links > 1 && !WriteOrder.IsLarge(stored.SizeBytes)))
        {
            await _sharing.CopyAsync(source, path, cancellationToken);
        }
        else if (await _sharing.LinkAsync(source, path, cancellationToken) && stored.Permissions == mode)
        {
            return;
        }

        FileCalls.SetMode(path, mode);
    }

    private async ValueTask<OutputFile> ImportFileAsync(
        string path,
        FileStat? status,
        bool isOutput,
        PrefixHash? prefix,
        ContentPins.Scope pins,
        CancellationToken cancellationToken)
    {
        try
        {
            FileStat? facts = status ?? FileCalls.Stat(path, follow: false);
            bool executable = facts is { IsExecutable: true };
            (Digest Digest, FileStat Facts)? small = TryHashOwnSmall(path, facts);
            if (_blobs.Verified.IsCoarse && OwnLarge(path, facts) is { } large)
            {
                // Otherwise a write during the hashing could leave its time as it is.
                FileCalls.TrySetWriteTime(path, Math.Min(large.WrittenNanos, _blobs.Verified.LatestSafeNanos));
            }

            (Digest digest, long sizeBytes) = small is { } known
                ? (known.Digest, known.Facts.SizeBytes)
                : await FileHasher.HashSettledAsync(path, prefix, cancellationToken);
            bool isNew = !_blobs.HasFile(digest);
            if (!isNew && isOutput && (small?.Facts ?? OwnLarge(path, facts)) is { } own)
            {
                _protection.Pins.ChangeUnlessPinned(digest, () => _blobs.Replace(digest, path, own));
            }

            pins.Pin(digest);
            if (isNew || Find(digest) is null)
            {
                using IDisposable? reservation = await _budget.ReserveAsync(sizeBytes, cancellationToken);
                if (small is not null && TryAddLink(digest, path, small.Value.Facts))
                {
                    return new OutputFile(path, sizeBytes, digest, executable);
                }

                await AddAsync(
                    digest,
                    executable ? RunnableSuffix : "",
                    place => PutAsync(path, facts, place, digest, cancellationToken));
            }

            if (facts is { } file)
            {
                await RestrictAsync(digest, ContentModes.MaskOf(file.Mode), cancellationToken);
            }

            return new OutputFile(path, sizeBytes, digest, executable);
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    private bool IsLinkable(string path, FileStat facts) =>
        facts.Links == 1 && RefPath.IsWithin(path, _own) && !_sharing.UsesReflinks(path, Folders.Content);

    private FileStat? OwnLarge(string path, FileStat? status) =>
        status is { IsFile: true } facts && !VerifiedFiles.Covers(facts) && IsLinkable(path, facts) ? facts : null;

    // Null unless the file can become a blob without a seal.
    private (Digest Digest, FileStat Facts)? TryHashOwnSmall(string path, FileStat? status)
    {
        if (status is not { } facts || !VerifiedFiles.Covers(facts) || !IsLinkable(path, facts))
        {
            return null;
        }

        // The kernel's file clock ticks in milliseconds. Moving the time back first makes every later write show.
        facts = facts with { WrittenNanos = facts.WrittenNanos - _blobs.Verified.ResolutionNanos };
        using SmallFile? file = FileCalls.TrySetWriteTimeAndTouch(path, facts.WrittenNanos)
            ? SmallFile.TryRead(path, facts.SizeBytes, keepsAccessTime: true) : null;
        return file is null ? null : (Digest.Of(file.Content), facts);
    }

    private bool TryAddLink(Digest digest, string path, FileStat facts)
    {
        FileCalls.SetMode(path, StoredModeOf(facts));
        string? blob = _blobs.TryAddLink(digest, path, facts);
        NoteUse(blob);
        return blob is not null;
    }

    private static ushort CopyModeOf(FileStat stored, bool executable, bool isWritable) =>
        (ushort)(ContentModes.Of(executable, stored.Mode) | (isWritable ? FileStat.OwnerWrites : 0));

    // Unrelated activities share the empty blob, so one private file must not decide its mode.
    private static ushort StoredModeOf(FileStat? facts) => ContentModes.Of(
        facts is { IsExecutable: true }, facts is { SizeBytes: > 0 } file ? file.Mode : FileStat.ReadOnly);

    private async ValueTask<string> AddAsync(Digest digest, string suffix, Func<string, ValueTask> make)
    {
        string path = await _blobs.AddAsync(digest, suffix, make);
        NoteUse(path);
        return path;
    }

    private void Seal(string path, Digest digest, ushort mode)
    {
        _blobs.Verified.Seal(path, digest);
        FileCalls.SetMode(path, mode);
    }

    private async ValueTask PutAsync(
        string path, FileStat? beforeHashing, string place, Digest digest, CancellationToken cancellationToken)
    {
        // A file outside the agent's directory, or with another hard link, is not ours to seal or share.
        FileStat? facts = FileCalls.Stat(path, follow: false);
        if (!RefPath.IsWithin(path, _own) || facts is { Links: > 1 })
        {
            await _sharing.CopyAsync(path, place, cancellationToken);
            if (FileCalls.Stat(path, follow: false)?.WrittenNanos != beforeHashing?.WrittenNanos
                && (await FileHasher.HashAsync(place, cancellationToken)).Digest != digest)
            {
                File.Delete(place);
                throw FileHasher.Unsettled(path);
            }
        }
        else
        {
            await _sharing.LinkAsync(path, place, cancellationToken);
        }

        Seal(place, digest, StoredModeOf(beforeHashing));
    }

    // Hard links share their mode, so a blob may be stored twice: once executable and once not.
    private async ValueTask<(string Path, FileStat Facts)> WithMode(
        Digest digest, bool executable, CancellationToken cancellationToken)
    {
        (string source, FileStat facts) = Require(digest, executable);
        if (source.EndsWith(RunnableSuffix, StringComparison.Ordinal) == executable)
        {
            return (source, facts);
        }

        using IDisposable? reservation = await _budget.ReserveAsync(facts.SizeBytes, cancellationToken);
        string copy = await AddAsync(digest, executable ? RunnableSuffix : "", async place =>
        {
            await _sharing.CopyAsync(source, place, cancellationToken);
            Seal(place, digest, ContentModes.Like(source, executable));
        });
        return (copy, FileCalls.Stat(copy, follow: false) ?? throw Gone(digest));
    }

    private static SwarmException Gone(Digest digest) =>
        new(ErrorCode.InputMissing, $"content {digest.Short} is no longer in the store");
}
