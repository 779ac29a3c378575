using System.Text.Json;

namespace Swarm.Lab.Experiments;

/// <summary>How files and reports spell the members of enumerations.</summary>
internal static class Spelling
{
    internal static string Of<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
