using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Functions.Code;

/// <summary>Finds the strings that a method computes from literals, such as <c>$"data/{n}.csv"</c>.</summary>
internal static partial class TextPatterns
{
    /// <summary>The first literal of each, and a pattern with <c>*</c> for the parts that are not known.</summary>
    internal static IEnumerable<(string Start, string Pattern)> In(CodeNode method)
    {
        List<string> parts = [];
        (bool isInterpolated, object? before) = (false, null);
        foreach ((_, object operand) in method.Instructions)
        {
            string? name = (operand as MethodBase)?.Name;
            if (operand is MethodBase handler && handler.DeclaringType == typeof(DefaultInterpolatedStringHandler))
            {
                parts = handler.IsConstructor ? [] : [.. parts, name == "AppendLiteral" ? $"{before}" : ""];
                isInterpolated = name != nameof(DefaultInterpolatedStringHandler.ToStringAndClear);
            }
            else if (!isInterpolated && operand is string literal)
            {
                parts.Add(literal);
            }

            if (!isInterpolated && name is not (null or nameof(ToString) or ['g', 'e', 't', '_', ..]))
            {
                if (name is "ToStringAndClear" or "Concat" or "Format" && parts is [[_, ..] start, ..])
                {
                    yield return (start, $"{Hole().Replace(string.Join('*', parts), "*")}*");
                }

                parts = [];
            }
            else if (!isInterpolated && name == nameof(ToString) && before is string && parts.Count > 1
                && ((MethodBase)operand).GetParameters().Length > 0)
            {
                // That was the format of a number.
                parts.RemoveAt(parts.Count - 1);
            }

            before = operand;
        }
    }

    [GeneratedRegex("{[0-9][^}]*}")]
    private static partial Regex Hole();
}
