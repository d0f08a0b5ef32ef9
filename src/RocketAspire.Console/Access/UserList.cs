using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Access;

public enum UserRole
{
    /// <summary>May see everything and change nothing.</summary>
    Reader,
    Admin,
}

/// <param name="Name">1 to 64 letters, digits and <c>. _ - @</c>.</param>
/// <param name="Hash">The password's hash in the format of ASP.NET Core Identity (PBKDF2 with HMAC-SHA512, salted).</param>
public sealed record User(string Name, UserRole Role, string Hash)
{
    /// <summary>Sessions carry this value and end when it changes with the password. It reveals nothing about the hash.</summary>
    public string Stamp => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{Name}:{Hash}")).AsSpan(0, 12));
}

/// <summary>The users of a file with lines <c>name:role:hash</c>. Empty lines and lines that begin with # are ignored.</summary>
public sealed class UserList(Dictionary<string, User> users)
{
    public const string Form = "write lines of name:admin:HASH or name:reader:HASH; hash-password makes them";

    // OWASP's recommendation for PBKDF2 with HMAC-SHA512.
    private const int Iterations = 210_000;

    private static readonly PasswordHasher<User> Hasher = new(Options.Create(new PasswordHasherOptions { IterationCount = Iterations }));

    // Unknown names are checked against this user's hash, so that the response time doesn't reveal which names exist.
    private static readonly Lazy<User> Decoy = new(static () => Create("decoy", UserRole.Reader, Guid.NewGuid().ToString()));

    public int Count => users.Count;

    public IEnumerable<User> All => users.Values;

    public User? Find(string? name) => name is null ? null : users.GetValueOrDefault(name);

    /// <returns>The user, or null when the name or the password is wrong.</returns>
    public User? Check(string name, string password)
    {
        var found = Find(name);
        var user = found ?? Decoy.Value;
        var good = Hasher.VerifyHashedPassword(user, user.Hash, password) != PasswordVerificationResult.Failed;
        return good ? found : null;
    }

    public static User Create(string name, UserRole role, string password)
    {
        var user = new User(name, role, "");
        return user with { Hash = Hasher.HashPassword(user, password) };
    }

    public static string Line(User user) => $"{user.Name}:{(user.Role == UserRole.Admin ? "admin" : "reader")}:{user.Hash}";

    public static string? WhyInvalid(string name) =>
        name.Length is > 0 and <= 64 && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@')
            ? null
            : "a name is 1 to 64 letters, digits and . _ - @";

    /// <exception cref="InvalidDataException">A line is wrong. The message is one line with the line's number and without its hash.</exception>
    public static UserList Parse(string text, bool mayBeEmpty = false)
    {
        var users = new Dictionary<string, User>(StringComparer.Ordinal);
        var number = 0;
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n').Select(Clean))
        {
            number++;
            if (line.Length == 0 || line[0] == '#') continue;
            var parts = line.Split(':');
            if (parts.Length != 3) throw new InvalidDataException($"line {number} has {parts.Length} parts; {Form}");
            if (WhyInvalid(parts[0]) is { } why) throw new InvalidDataException($"line {number}: {why}");
            UserRole? role = parts[1].ToLowerInvariant() switch
            {
                "admin" => UserRole.Admin,
                "reader" => UserRole.Reader,
                _ => null,
            };
            if (role is null) throw new InvalidDataException($"line {number}: the role of {parts[0]} is neither admin nor reader");
            if (!IsHash(parts[2])) throw new InvalidDataException($"line {number}: the third part of {parts[0]} is no hash; {Form}");
            if (!users.TryAdd(parts[0], new User(parts[0], role.Value, parts[2])))
                throw new InvalidDataException($"line {number}: {parts[0]} occurs twice");
        }

        return users.Count > 0 || mayBeEmpty ? new UserList(users) : throw new InvalidDataException($"the file contains no user; {Form}");
    }

    /// <summary>
    /// Valid lines contain only ASCII characters, so this method can undo what input methods, word processors and spreadsheets change.
    /// </summary>
    private static string Clean(string line)
    {
        var clean = TypedCharacters.Fold(line).Trim();
        if (clean.Length == 0 || clean[0] == '#') return "";
        if (clean.IndexOf(" #", StringComparison.Ordinal) is > 0 and var comment) clean = clean[..comment];
        // Spreadsheets store each part in a cell of its own.
        if (!clean.Contains(':', StringComparison.Ordinal))
            clean = clean.TrimEnd(',', ';', '\t').Replace(',', ':').Replace(';', ':').Replace('\t', ':');
        return string.Join(':', clean.TrimEnd(',', ';').Split(':').Select(static part => part.Trim(' ', '\t', '"', '\'')));
    }

    /// <summary>Identity's format: byte 1; algorithm, iterations and salt length (4 bytes each); salt (16); key (32).</summary>
    private static bool IsHash(string text)
    {
        Span<byte> bytes = stackalloc byte[128];
        return text.Length <= 160 && Convert.TryFromBase64String(text, bytes, out var length) && length >= 61 && bytes[0] == 1;
    }
}
