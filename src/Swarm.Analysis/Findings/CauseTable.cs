using System.Runtime.InteropServices;

namespace Swarm.Analysis.Findings;

/// <summary>
/// Gives failures of the same cause the same <see cref="Cause"/>. Large campaigns fail with messages that differ only
/// in numbers, so each such shape is classified once.
/// </summary>
internal sealed class CauseTable
{
    private const int MaxSignatureLength = 200;

    private readonly Dictionary<string, Cause> _byShape = [];
    private readonly Dictionary<(string Rule, string Status, string Signature), Cause> _causes = [];
    private char[] _shape = [];

    internal Cause Of(Setback setback)
    {
        ref Cause? known = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _byShape.GetAlternateLookup<ReadOnlySpan<char>>(), ShapeOf(setback), out _);
        return known ??= Classify(setback);
    }

    /// <summary>What the failures of one cause have in common.</summary>
    internal static (string Rule, string Status, string Signature) KeyOf(Diagnosis diagnosis, string kind, string name)
    {
        // The remedy for a limit is specific to the kind, and without a message the kind is all that is known.
        bool isByKind = diagnosis.Rule == FailureRule.OutOfMemory || diagnosis.Rule == FailureRule.TimedOut
            || diagnosis.Evidence.Length == 0 || diagnosis.IsOfStep;
        return (diagnosis.Rule.Id, diagnosis.Status, isByKind ? kind : Signature(diagnosis.Evidence, name));
    }

    private Cause Classify(Setback setback) => CollectionsMarshal.GetValueRefOrAddDefault(
        _causes, KeyOf(setback.Diagnosis, setback.Activity.Definition.Kind.Name, setback.Activity.Name), out _)
        ??= new Cause(setback.Diagnosis.Rule);

    // The classifier's inputs, without the numbers in texts that it ignores: all but HTTP statuses.
    private ReadOnlySpan<char> ShapeOf(Setback setback)
    {
        (StatusFacts facts, string kind) = (setback.Facts, setback.Activity.Definition.Kind.Name);
        ReadOnlySpan<char> message = setback.Message;
        ReadOnlySpan<char> head = message.IndexOf('\n') is >= 0 and int end ? message[..end] : message;
        ReadOnlySpan<char> start =
        [
            (char)setback.Code, (char)facts.Cause, (char)(facts.ExitCode ?? -1), (char)(facts.Signal ?? -1),
            setback.IsNearMemoryLimit ? '1' : '0', facts.Worker is null ? '0' : '1', (char)facts.Exception.Length,
            (char)kind.Length,
        ];
        int most = start.Length + kind.Length + head.Length + 1 + facts.Output.Length;
        _shape = _shape.Length < most ? new char[2 * most] : _shape;
        start.CopyTo(_shape);
        kind.CopyTo(_shape.AsSpan(start.Length));
        int length = Append(head, start.Length + kind.Length);
        _shape[length++] = '\n';
        return _shape.AsSpan(0, Append(facts.Output, length));
    }

    private int Append(ReadOnlySpan<char> text, int length)
    {
        while (!text.IsEmpty)
        {
            int start = text.IndexOfAnyInRange('0', '9') is >= 0 and int digit ? digit : text.Length;
            int end =
                text[start..].IndexOfAnyExceptInRange('0', '9') is >= 0 and int count ? start + count : text.Length;
            bool isKept = start == end || text[start..end] is "401" or "403";
            text[..(isKept ? end : start)].CopyTo(_shape.AsSpan(length));
            length += isKept ? end : start;
            if (!isKept)
            {
                _shape[length++] = '0';
            }

            text = text[end..];
        }

        return length;
    }

    // The words of a line, without those that have a digit or are part of the activity's name.
    private static string Signature(ReadOnlySpan<char> line, string name)
    {
        Span<char> kept = stackalloc char[MaxSignatureLength];
        int length = 0;
        while (!line.IsEmpty)
        {
            int end = WordLength(line);
            ReadOnlySpan<char> word = line[..end];
            if (end > 0 && !word.ContainsAnyInRange('0', '9') && !HasWord(name, word) && word.TryCopyTo(kept[length..]))
            {
                length += end;
            }

            line = line[Math.Min(line.Length, end + 1)..];
        }

        return new string(kept[..length]);
    }

    private static bool HasWord(ReadOnlySpan<char> name, ReadOnlySpan<char> word)
    {
        // The first word names the kind, which is the same for the whole group or tells two groups apart.
        for (name = name[WordLength(name)..]; name.Length > word.Length; name = name[WordLength(name)..])
        {
            name = name[1..];
            if (name[..WordLength(name)].SequenceEqual(word))
            {
                return true;
            }
        }

        return false;
    }

    private static int WordLength(ReadOnlySpan<char> text)
    {
        int length = 0;
        while (length < text.Length && char.IsLetterOrDigit(text[length]))
        {
            length++;
        }

        return length;
    }

    /// <summary>One cause, compared by reference.</summary>
    internal sealed class Cause(FailureRule rule)
    {
        internal FailureRule Rule => rule;
    }
}
