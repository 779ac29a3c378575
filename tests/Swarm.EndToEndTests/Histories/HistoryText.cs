using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>Describes a history for the reader of a failure.</summary>
internal static class HistoryText
{
    internal static IEnumerable<string> Of(IReadOnlyList<Part> parts)
    {
        yield return $"./bench.sh histories --replay {string.Join(',', parts)}";
        string[] before = [];
        foreach ((int index, Round round) in HistoryDraft.Of(parts, "tool").Rounds.Index())
        {
            string[] lines =
            [
                .. round.Steps.SelectMany(step => Of(step, "")),
                .. round.Moves.Select(move => $"{move.Kind} {move.Name}, count {move.Count}"),
                .. round.Files.Select(file => $"{file.Key}: {Printable.Of(file.Value.ReplaceLineEndings(" "), 200)}")
                    .Order(),
                .. round.HarmsDuring.Select(harm =>
                    $"{harm.Value}{(Round.IsOfProgram(harm.Value) ? "" : $" agent {Round.Victim}")} "
                    + $"when {harm.Key} first runs"),
                $"tool version {round.ToolVersion}, {(round.IsBroken ? "not repaired" : "repaired")}",
            ];
            yield return $"round {index + 1}: "
                + string.Concat(round.HarmsBefore.Select(harm => $"{harm} agent {Round.Victim}, ")) + round.Verb;
            foreach (string changed in lines.Except(before))
            {
                yield return $"  {changed}";
            }

            before = lines;
        }
    }

    private static IEnumerable<string> Of(Step step, string indent)
    {
        string?[] words =
        [
            $"{indent}{step.Kind} {step.Name}",
            .. step.Reads.Select(input => $"reads {Path.Join(input.From, input.Path)}"),
            .. step.After.Select(name => $"after {name}"),
            step.Count > 0 ? $"count {step.Count}" : null,
            step.Retries > 0 ? $"retries {step.Retries}" : null,
            step.Copies > 0 ? $"copies {step.Copies}" : null,
            step.IsRepeatable ? "repeatable" : null,
            step.IsIntermediate ? "intermediate" : null,
            step.SavedIn is null ? null : $"saved in {step.SavedIn}",
            step.HasWritableInputs ? "writable inputs" : null,
            step.IsFunction ? "function" : null,
            step.IsBatchJob ? "batch job" : null,
            step.IsInOrder ? "in order" : null,
            step.IsKeyed ? "keyed" : null,
            step.HasSurvivors ? "survivors" : null,
            step.Tag is null ? null : $"on tag:{step.Tag}",
            step.Hook is null ? null : $"on {step.Hook} of {step.HookOf ?? "the campaign"}",
            step.Command.Length == 0 ? null : $"`{step.Command.Replace(Scripts.Prelude, "").ReplaceLineEndings("; ")}`",
        ];
        return step.Body.Concat(step.Otherwise).SelectMany(inner => Of(inner, $"{indent}  "))
            .Prepend(string.Join(", ", words.OfType<string>()));
    }
}
