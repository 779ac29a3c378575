using System.Globalization;

namespace Swarm.Plugins.Batch;

/// <summary>Builds command-line flags, omitting those without a value.</summary>
internal static class BatchFlags
{
    /// <summary>Reports each option that is set but that a batch system does not support.</summary>
    internal static IReadOnlyList<string> Unknown(string system, params (string Option, string Value)[] options) =>
        [.. options.Where(option => option.Value.Length > 0).Select(option =>
            $"{system} does not support {option.Option}; pass its native equivalent with the option flags")];

    /// <summary>
    /// Substitutes each value for <c>{0}</c> in its flag, skipping null, 0 and empty values. A flag with a space, such
    /// as <c>-q {0}</c>, becomes two arguments.
    /// </summary>
    internal static IEnumerable<string> Of(params (string Flag, object? Value)[] flags)
    {
        foreach ((string flag, object? value) in flags)
        {
            if (value is null or 0 or 0L or "")
            {
                continue;
            }

            foreach (string word in flag.Split(' '))
            {
                yield return string.Format(CultureInfo.InvariantCulture, word, value);
            }
        }
    }
}
