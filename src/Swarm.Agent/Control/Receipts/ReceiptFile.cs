using System.Text;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Control.Receipts;

/// <summary>The newest receipts and the lost ones, in memory and in a file of the state folder. Thread-safe.</summary>
/// <remarks>
/// An append is not synced, because that would delay the broker's own sync on the same disk, and every running member
/// has the same receipt. After a failed write the next change writes the whole file.
/// </remarks>
internal sealed class ReceiptFile
{
    /// <summary>How many accepted receipts are kept at least, and how many lost ones at most.</summary>
    internal const int Capacity = 5_000;

    private const int Slack = 500;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly ILogger _logger;
    private List<Receipt> _accepted;
    private volatile Receipt[] _lost;
    private bool _isCurrent;
    private bool _hasFailed;

    /// <exception cref="SwarmException">The file exists, but cannot be read.</exception>
    internal ReceiptFile(string path, ILogger logger)
    {
        (_path, _logger) = (path, logger);
        string text = ReadText(path);
        Receipt[] all = [.. text.Split('\n').Select(Receipt.Read).OfType<Receipt>()];
        _accepted = [.. all.Where(one => !one.IsLost)];
        _lost = [.. all.Where(one => one.IsLost)];
        _isCurrent = text.Length == 0 || text.EndsWith('\n');
    }

    /// <summary>The receipts that are not known to be lost, in the order of the log.</summary>
    internal Receipt[] Accepted
    {
        get
        {
            lock (_gate)
            {
                return [.. _accepted];
            }
        }
    }

    internal IReadOnlyList<Receipt> Lost => _lost;

    /// <summary>Adds a receipt unless it is known. It replaces the lost ones that it repeats.</summary>
    internal void Add(Receipt receipt)
    {
        lock (_gate)
        {
            if (_accepted is [.., var newest] && receipt.Sequence <= newest.Sequence)
            {
                return;
            }

            _accepted.Add(receipt);
            if (_accepted.Count > Capacity + Slack || _lost.Any(receipt.Repeats))
            {
                _accepted = [.. _accepted.TakeLast(Capacity)];
                _lost = [.. _lost.Where(one => !receipt.Repeats(one))];
                _isCurrent = false;
            }

            TryWrite(receipt);
        }
    }

    /// <summary>Replaces all receipts with the result of comparing them with the log.</summary>
    internal void Settle(IEnumerable<Receipt> accepted, IEnumerable<Receipt> lost)
    {
        List<Receipt> kept =
        [
            .. accepted.DistinctBy(one => one.Sequence).OrderBy(one => one.Sequence).TakeLast(Capacity)
                .Select(one => one with { IsLost = false }),
        ];
        Receipt[] marked = [.. lost.TakeLast(Capacity).Select(one => one with { IsLost = true })];
        lock (_gate)
        {
            if (!kept.SequenceEqual(_accepted) || !marked.SequenceEqual(_lost))
            {
                (_accepted, _lost) = (kept, marked);
                TryWrite(null);
            }
        }
    }

    /// <summary>Removes some lost receipts, and returns them.</summary>
    /// <exception cref="SwarmException">The file cannot be written; nothing is removed.</exception>
    internal Receipt[] Forget(Func<Receipt, bool> isMeant)
    {
        lock (_gate)
        {
            ILookup<bool, Receipt> meant = _lost.ToLookup(isMeant);
            if (meant.Contains(true))
            {
                Rewrite(meant[false]);
                _lost = [.. meant[false]];
            }

            return [.. meant[true]];
        }
    }

    private static string ReadText(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SwarmException(
                ErrorCode.DiskFull, $"'{path}' cannot be read ({e.Message}): make it readable, or delete it", e);
        }
    }

    private void TryWrite(Receipt? added)
    {
        try
        {
            if (_isCurrent && added is not null)
            {
                DurableFile.CreateFolder(Path.GetDirectoryName(_path)!);
                File.AppendAllBytes(_path, Encoding.UTF8.GetBytes(added.Line));
            }
            else
            {
                Rewrite(_lost);
            }
        }
        catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed)
            {
                Log.ReceiptsNotSaved(_logger, e.Message);
            }

            (_isCurrent, _hasFailed) = (false, true);
        }
    }

    private void Rewrite(IEnumerable<Receipt> lost)
    {
        DurableFile.Replace(_path, string.Concat(lost.Concat(_accepted).Select(one => one.Line)));
        (_isCurrent, _hasFailed) = (true, false);
    }
}
